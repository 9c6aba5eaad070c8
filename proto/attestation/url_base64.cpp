#include "proto/attestation/url_base64.h"

#include <algorithm>
#include <array>
#include <string>

#include "proto/ssh/armour.h"

namespace quorate::attestation {
namespace {

// What each byte is in the standard alphabet. That alphabet's own two become a byte of neither.
constexpr auto standard_of = [] {
  std::array<char, 256> table{};
  for (std::size_t byte = 0; byte < table.size(); ++byte) table[byte] = static_cast<char>(byte);
  table['+'] = table['/'] = '?';
  table['-'] = '+';
  table['_'] = '/';
  return table;
}();

}  // namespace

Result<Bytes> from_url_base64(std::string_view text, Padding padding) {
  const bool is_unpadded = padding == Padding::forbidden;
  if (is_unpadded && text.find('=') != text.npos) {
    return fail(Code::malformed, "not base64url without padding");
  }
  std::string standard(is_unpadded ? (text.size() + 3) / 4 * 4 : text.size(), '=');
  std::ranges::transform(text, standard.begin(),
                         [](char c) { return standard_of[static_cast<unsigned char>(c)]; });
  return ssh::from_base64(standard);
}

}  // namespace quorate::attestation
