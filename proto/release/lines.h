// What the readers of line-based formats share.
//
// Each reader takes what the format's own tools write, and says whether that is also *narrow*: in
// the form that every release of Quorate reads. Statements keep the two apart by their kind, so
// what is narrow must never change.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::release {

// Of a text that is signed, without their ends, LF or CR LF; the last may have none. `malformed`
// unless there is nothing in them but printable UTF-8 and tabs.
Result<std::vector<std::string_view>> printable_lines(std::string_view text);
// Printable ASCII, in lines that are not empty and end in LF.
bool is_narrow_text(std::string_view text);
// `malformed`, with the line's number; `index` counts from 0.
Unexpected<Error> wrong_line(std::size_t index, const std::string& problem);

// Without blanks, tabs and line ends around it.
std::string_view without_blanks(std::string_view text);
// Takes the prefix off, if it is there.
bool skip(std::string_view& text, std::string_view prefix);

// One to `limit` letters, digits and `others`.
bool is_word(std::string_view text, std::size_t limit, std::string_view others);
// Such a word of up to 255 that begins with a letter, a digit or `_`.
bool is_path(std::string_view text, std::string_view others);
bool is_hex(std::string_view text, std::size_t digits);  // in lower case
std::optional<std::uint64_t> decimal(std::string_view text);

}  // namespace quorate::release
