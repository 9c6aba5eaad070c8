#include "proto/attestation/url_base64.h"

#include <string>

#include "proto/ssh/armour.h"

namespace quorate::attestation {

Result<Bytes> from_url_base64(std::string_view text, Padding padding) {
  const bool is_unpadded = padding == Padding::forbidden;
  std::string standard(text);
  for (char& c : standard) {
    const bool is_foreign = c == '+' || c == '/' || (c == '=' && is_unpadded);
    c = c == '-' ? '+' : c == '_' ? '/' : is_foreign ? '?' : c;
  }
  if (is_unpadded) standard.append((4 - standard.size() % 4) % 4, '=');
  return ssh::from_base64(standard);
}

}  // namespace quorate::attestation
