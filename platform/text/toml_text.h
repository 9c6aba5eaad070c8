// Between a file that people write and the parser of TOML.

#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::settings {

// With the line ends that TOML knows, and without a byte-order mark. CR alone ends lines only where
// nothing else does, as on old Macs; CR CR LF is one end. `malformed`: UTF-16, and any other CR: a
// line that only some programs see could hide behind a comment.
[[nodiscard]] Result<std::string> toml_text(std::string_view text);

// The parser makes a table for each part of `a.b.c`, and walks tables and lists by recursion.
inline constexpr std::size_t most_key_parts = 16;
inline constexpr std::size_t most_toml_levels = 16;
// It needs up to 200 bytes for a value, which the text can say in two.
inline constexpr std::size_t most_values = 500'000;

struct Excess {
  std::size_t line;
  std::string what;
};
// Where the text first goes beyond these limits, or `most_sections`. `text` is from toml_text().
std::optional<Excess> first_excess(std::string_view text);

// Where the parser gave up. Both count from 1, columns by characters.
struct Place {
  std::size_t line;
  std::size_t column;
};

// What the parser said of `text`, and what to do about it where people often stumble: backslashes,
// typographic quotes, blanks that are none, other encodings.
std::string with_remedy(std::string_view description, std::string_view text, Place place);

}  // namespace quorate::settings
