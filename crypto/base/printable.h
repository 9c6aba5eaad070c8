// Helpers for printable ASCII (space to `~`). Strings in signed data are restricted to this range.
// Untrusted text is escaped to it, so that it cannot inject control characters into a terminal or
// log.

#pragma once

#include <string>
#include <string_view>

namespace quorate {

constexpr bool is_printable(char c) { return c >= 0x20 && c <= 0x7e; }
bool is_printable(std::string_view text);

// Returns `text` with each unprintable byte replaced by a hex escape such as `\x1b`.
std::string printable(std::string_view text);

}  // namespace quorate
