// What may stand in a decoded text. Inside platform/http only.

#pragma once

#include <string_view>

namespace quorate::http {

// C0, DEL: what ends lines and texts, and is never typed.
bool has_control(std::string_view text);

}  // namespace quorate::http
