#include "platform/http/text.h"

#include <algorithm>
#include <cstdint>

namespace quorate::http {
namespace {

// How many bytes follow, and between which two values the first of them is; no bytes for a byte
// that can't lead.
struct Lead {
  std::size_t following;
  std::uint8_t least, most;
};

Lead lead_of(std::uint8_t byte) {
  if (byte >= 0xc2 && byte <= 0xdf) return {1, 0x80, 0xbf};
  if (byte == 0xe0) return {2, 0xa0, 0xbf};  // less would have a shorter form
  if (byte == 0xed) return {2, 0x80, 0x9f};  // more would be surrogates
  if (byte >= 0xe1 && byte <= 0xef) return {2, 0x80, 0xbf};
  if (byte == 0xf0) return {3, 0x90, 0xbf};
  if (byte >= 0xf1 && byte <= 0xf3) return {3, 0x80, 0xbf};
  if (byte == 0xf4) return {3, 0x80, 0x8f};
  return {0, 0, 0};
}

}  // namespace

bool is_utf8(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto byte = static_cast<std::uint8_t>(text[at]);
    if (byte < 0x80) continue;
    Lead lead = lead_of(byte);
    if (lead.following == 0 || text.size() - at <= lead.following) return false;
    for (; lead.following > 0; --lead.following) {
      const auto next = static_cast<std::uint8_t>(text[++at]);
      if (next < lead.least || next > lead.most) return false;
      lead.least = 0x80;
      lead.most = 0xbf;
    }
  }
  return true;
}

bool has_control(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) {
    const auto byte = static_cast<std::uint8_t>(c);
    return byte < 0x20 || byte == 0x7f;
  });
}

}  // namespace quorate::http
