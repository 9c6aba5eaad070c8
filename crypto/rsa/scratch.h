// Temporary storage for secret intermediate values. It is wiped when freed, and comes from the
// secure heap once `lock_secrets()` has been called. Internal to crypto/rsa.

#pragma once

#include <openssl/bn.h>
#include <openssl/crypto.h>
#include <span>

#include "crypto/base/invariant.h"
#include "crypto/base/owned.h"

namespace quorate::rsa {

inline Owned<BN_CTX, BN_CTX_free> scratch() {
  Owned<BN_CTX, BN_CTX_free> context(BN_CTX_secure_new());
  QUORATE_INVARIANT(context != nullptr);
  return context;
}

// A zero-initialized buffer for secret bytes.
class ScratchBytes {
 public:
  explicit ScratchBytes(std::size_t size)
      : bytes_(static_cast<std::uint8_t*>(OPENSSL_secure_zalloc(size)), size) {
    QUORATE_INVARIANT(bytes_.data() != nullptr);
  }
  ScratchBytes(const ScratchBytes&) = delete;
  ScratchBytes& operator=(const ScratchBytes&) = delete;
  ~ScratchBytes() { OPENSSL_secure_clear_free(bytes_.data(), bytes_.size()); }

  std::span<std::uint8_t> expose() { return bytes_; }

 private:
  std::span<std::uint8_t> bytes_;
};

}  // namespace quorate::rsa
