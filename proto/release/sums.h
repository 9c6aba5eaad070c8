// A list of SHA-256 hashes, as `sha256sum` writes and checks it.

#pragma once

#include <map>
#include <string>

#include "crypto/base/result.h"

namespace quorate::release {

inline constexpr std::size_t most_sums = 1000;

using Sums = std::map<std::string, std::string>;  // from a file's name to its hash in hex

// `malformed` where the name would need escapes, leads out of the folder, or has a shorter spelling.
[[nodiscard]] Status check_listed_name(std::string_view name);
// `malformed`, `too_large`.
[[nodiscard]] Result<Sums> parse_sums(std::string_view text);
std::string sums_text(const Sums& sums);

}  // namespace quorate::release
