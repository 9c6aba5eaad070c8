// Text as people's programs save it and send it on: with a byte-order mark, in UTF-16, with the line
// ends of Windows, with blanks and marks that nobody sees. For readers of keys, armour and settings.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::saved {

// `malformed` where the text is UTF-16: the message says what it is, and the way out.
[[nodiscard]] Status check_encoding(std::string_view text);

// For armour, which is ASCII: of UTF-16 in either order one byte a character, with a blank for a no-break
// space and ? for what else is not ASCII. Other text is left as it is.
std::string narrowed(std::string_view text);

// Without the byte-order mark of UTF-8, where the text begins with one.
std::string_view without_mark(std::string_view text);

// For texts in which blanks and line ends only separate. Every line ends in a line feed; tabs and
// no-break spaces are blanks; characters without a width are gone. Fails as check_encoding().
[[nodiscard]] Result<std::string> tidied(std::string_view text);

}  // namespace quorate::saved
