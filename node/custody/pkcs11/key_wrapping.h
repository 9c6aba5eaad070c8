// The half of RSA-OAEP (RFC 8017) that needs no token: encrypting to a public key, and taking the
// padding off where a token does not.

#pragma once

#include <cstdint>
#include <optional>

#include "crypto/base/bytes.h"
#include "node/custody/backend.h"

namespace quorate::custody::pkcs11 {

// Big-endian, as tokens tell them.
struct RsaPublicKey {
  Bytes modulus;
  Bytes exponent;
};

inline constexpr std::size_t longest_modulus = 512;  // 4096 bits

enum class OaepHash : std::uint8_t { sha1, sha256 };  // of the label, which is empty, and of MGF1

// As long as the modulus; nothing where OpenSSL does not take the key.
std::optional<Bytes> oaep_encrypt(const RsaPublicKey& key, OaepHash hash, const DataKey& data_key);

// The data key in what a token decrypted, padding (SHA-256) and all; nothing where there is none.
std::optional<DataKey> oaep_remove(ByteView block, std::size_t modulus_size);

}  // namespace quorate::custody::pkcs11
