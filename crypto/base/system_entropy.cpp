#include "crypto/base/system_entropy.h"

#include <sodium.h>

namespace quorate {

void SystemEntropy::fill(std::span<std::uint8_t> out) {
  // An empty span may have a null pointer, which libsodium does not allow.
  if (!out.empty()) randombytes_buf(out.data(), out.size());
}

}  // namespace quorate
