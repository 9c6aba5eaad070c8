// What may stand in a decoded text. Inside platform/http only.

#pragma once

#include <string_view>

namespace quorate::http {

// RFC 3629: the shortest form, no surrogates, nothing above U+10FFFF.
bool is_utf8(std::string_view text);

// C0, DEL: what ends lines and texts, and is never typed.
bool has_control(std::string_view text);

}  // namespace quorate::http
