// What the readers of line-based formats share.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::release {

// Of a text that is signed: `malformed` unless it is printable ASCII and each line ends in a line feed.
[[nodiscard]] Result<std::vector<std::string_view>> ascii_lines(std::string_view text);
// `malformed`, with the line's number; `index` counts from 0.
tl::unexpected<Error> wrong_line(std::size_t index, const std::string& what);

// Takes the prefix off, if it is there.
bool skip(std::string_view& text, std::string_view prefix);

// One to `limit` letters, digits and `others`.
bool is_word(std::string_view text, std::size_t limit, std::string_view others);
// Such a word of up to 255 that begins with a letter, a digit or `_`.
bool is_path(std::string_view text, std::string_view others);
bool is_hex(std::string_view text, std::size_t digits);  // in lower case
std::optional<std::uint64_t> decimal(std::string_view text);

}  // namespace quorate::release
