// How the token encrypts and decrypts the data key of a sealed blob. This header has the half of
// RSA-OAEP (RFC 8017) that needs no token: encrypting to a public key, and taking the padding off
// where a token does not.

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

}  // namespace quorate::custody::pkcs11
