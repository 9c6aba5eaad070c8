// Text in any language that people are asked to trust: names, subjects, messages.

#pragma once

#include <string>
#include <string_view>

namespace quorate::utf8 {

// RFC 3629: the shortest form, no surrogates, nothing above U+10FFFF.
bool is_valid(std::string_view text);

// Valid, and without what could deceive a reader: control characters (tabs and line ends too), marks
// that change the direction of writing, and characters that take no room.
bool is_printable(std::string_view text);

// For terminals and pages: the bytes of whatever is not printable in that sense stand there as \x1b.
std::string printable(std::string_view text);

// With U+0020 in the place of the no-break space, and of Unicode's other spaces.
std::string with_plain_blanks(std::string_view text);

// How many characters valid text has.
std::size_t length(std::string_view text);

}  // namespace quorate::utf8
