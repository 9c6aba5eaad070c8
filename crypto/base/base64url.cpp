#include "crypto/base/base64url.h"

#include <sodium.h>

namespace quorate {
namespace {

constexpr int variant = sodium_base64_VARIANT_URLSAFE_NO_PADDING;

}  // namespace

std::string to_base64url(ByteView bytes) {
  std::string text(sodium_base64_encoded_len(bytes.size(), variant), '\0');
  sodium_bin2base64(text.data(), text.size(), bytes.data(), bytes.size(), variant);
  text.pop_back();  // the NUL that libsodium counts
  return text;
}

Result<Bytes> from_base64url(std::string_view text) {
  Bytes bytes(text.size() * 3 / 4 + 1);
  std::size_t size = 0;
  // Given no end pointer, libsodium rejects trailing characters.
  const bool decoded = sodium_base642bin(bytes.data(), bytes.size(), text.data(), text.size(),
                                         nullptr, &size, nullptr, variant) == 0;
  bytes.resize(size);
  // libsodium accepts every byte above 0x7f as a digit, so re-encode and compare.
  if (!decoded || to_base64url(bytes) != text) {
    return fail(Code::malformed, "not base64url in canonical form without padding");
  }
  return bytes;
}

}  // namespace quorate
