// Where a request goes: "/a/b?c=d", with one reading. What a gateway lets through must be what the
// program behind it serves, and those disagree about `//`, `/../`, `%2F`, `;` and backslashes: a
// path with any of them is refused, not repaired. Only `%2F`, which some programs want in names
// ("/projects/group%2Fname"), may be kept for whoever considers both readings.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::http {

inline constexpr std::size_t target_limit = 8192;

// How it stands in a path that is decoded but for that. No other path has it.
inline constexpr std::string_view escaped_slash = "%2F";
enum class EscapedSlash { refused, kept };

struct Target {
  std::string path;   // percent-decoded UTF-8, begins with a slash
  std::string query;  // after the question mark, as it came

  friend bool operator==(const Target&, const Target&) = default;
};

// `malformed` says which part has two readings; `too_large`.
[[nodiscard]] Result<Target> parse_target(std::string_view text,
                                          EscapedSlash slash = EscapedSlash::refused);

}  // namespace quorate::http
