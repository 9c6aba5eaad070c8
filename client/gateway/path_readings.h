// The paths that proxies and applications may make of one request. They differ in how often they
// decode, and in what they do with `;`, `//`, `%2F` and backslashes.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace quorate::gateway {

// `written` begins with a slash, and has no query. The results are decoded. None if it could mean
// any path of its host: it has dot segments, control characters, bytes that are no UTF-8, or too
// many readings.
std::optional<std::set<std::string>> readings_of(std::string_view written);

}  // namespace quorate::gateway
