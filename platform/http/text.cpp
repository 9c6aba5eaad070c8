#include "platform/http/text.h"

#include <algorithm>
#include <cstdint>

namespace quorate::http {

bool has_control(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) {
    const auto byte = static_cast<std::uint8_t>(c);
    return byte < 0x20 || byte == 0x7f;
  });
}

}  // namespace quorate::http
