// The key of a server or a person who brings none: ECDSA over P-256, which every TLS library takes.

#pragma once

#include "crypto/base/secret_bytes.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::x509 {

struct NewKey {
  ssh::PublicKey public_key;
  SecretBytes<512> pem;  // PKCS#8, in the first `size` bytes
  std::size_t size;
};

// From OpenSSL's generator: no protocol rests on it, and nothing replays it. `tool_failed`.
[[nodiscard]] Result<NewKey> make_key();

}  // namespace quorate::x509
