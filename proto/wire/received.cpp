#include "proto/wire/received.h"

#include <optional>
#include <string>

#include "platform/text/saved.h"
#include "proto/ssh/armour.h"

namespace quorate::card {
namespace {

// Without blanks, line ends and quoting. Whatever is not ASCII may have been hyphens, and
// saved::narrowed() writes ? for it, so both become hyphens. Base64 has none of these characters.
std::string squeezed(std::string_view text) {
  const std::string tidy = saved::tidied(saved::narrowed(text)).value_or("");
  std::string out;
  for (const char c : tidy) {
    if (std::string_view(" \n>|#").find(c) != std::string_view::npos) continue;
    out += c == '?' || static_cast<unsigned char>(c) >= 0x80 ? '-' : c;
  }
  return out;
}

// With one hyphen on each side, so that a sentence about the line is not taken for it.
std::string marker(const std::string& word, std::string_view label) {
  return "-" + word + squeezed(label) + "-";
}

std::string base64_in(std::string_view inside) {
  std::string encoded;
  for (std::size_t at = 0; at < inside.size(); ++at) {
    if (inside[at] != '-') encoded += inside[at];
    if (inside.substr(at).starts_with("=3D")) at += 2;
  }
  return encoded;
}

}  // namespace

bool has_card(std::string_view label, std::string_view text) {
  return squeezed(text).find(marker("BEGIN", label)) != std::string::npos;
}

Result<Bytes> card_bytes(std::string_view label, std::string_view text, std::size_t limit) {
  const std::string all = squeezed(text);
  const std::string begin = marker("BEGIN", label);
  const std::string end = marker("END", label);
  std::optional<std::string> encoded;
  for (std::size_t at = all.find(begin); at != std::string::npos; at = all.find(begin, at)) {
    const std::size_t inside = at + begin.size();
    at = all.find(end, inside);
    if (at == std::string::npos) {
      return fail(Code::malformed, "the line -----END " + std::string(label) +
                                       "----- is missing: a part was lost on the way");
    }
    if (at - inside > ssh::armour_limit(limit))
      return fail(Code::too_large, "it is longer than any card");
    std::string one = base64_in(std::string_view(all).substr(inside, at - inside));
    if (encoded && *encoded != one)
      return fail(Code::malformed, "it holds more than one card: keep each in a file of its own");
    encoded = std::move(one);
  }
  Result<Bytes> bytes = ssh::from_base64(encoded.value_or(""));
  if (!bytes || bytes->empty()) {
    return fail(Code::malformed,
                "something between the lines BEGIN and END was lost or changed on the way");
  }
  if (bytes->size() > limit) return fail(Code::too_large, "it is longer than any card");
  return bytes;
}

}  // namespace quorate::card
