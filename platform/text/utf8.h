// Text in any language that people are asked to trust: names, subjects, messages.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::utf8 {

// RFC 3629: the shortest form, no surrogates, nothing above U+10FFFF.
bool is_valid(std::string_view text);

// Valid, and without what could deceive a reader: control characters (tabs and line ends too),
// marks that change the direction of writing, and characters that take no room.
bool is_printable(std::string_view text);

// For terminals and pages: the bytes of whatever is not printable in that sense stand there as
// \x1b.
std::string printable(std::string_view text);

// With U+0020 in the place of the no-break space, and of Unicode's other spaces.
std::string with_plain_blanks(std::string_view text);

// How many characters valid text has.
std::size_t length(std::string_view text);

}  // namespace quorate::utf8

namespace quorate::text {

// Text as people's programs save it and send it on: with a byte-order mark, in UTF-16, with the
// line ends of Windows, with blanks and marks that nobody sees. For readers of keys, armour and
// settings.

// `malformed` where the text is UTF-16: the message says what it is, and the way out.
Status check_encoding(std::string_view text);

// For armour, which is ASCII: of UTF-16 in either order one byte a character, with a blank for a
// no-break space and ? for what else is not ASCII. Other text is left as it is.
std::string narrowed(std::string_view text);

// Without the byte-order mark of UTF-8, where the text begins with one.
std::string_view without_bom(std::string_view text);

// For texts in which blanks and line ends only separate. Every line ends in a line feed; tabs and
// no-break spaces are blanks; characters without a width are gone. Fails as check_encoding().
Result<std::string> tidied(std::string_view text);

}  // namespace quorate::text
