// What a claim, or the name of a release, may look like: "refs/tags/v*".
//
//   *    any characters but `/`, also none
//   **   any characters, also none
//
// Everything else stands for itself, and case counts.

#pragma once

#include <string_view>

namespace quorate::policy {

// `stops`: what a single star does not stand for.
bool fits_pattern(std::string_view text, std::string_view pattern, std::string_view stops = "/");

}  // namespace quorate::policy
