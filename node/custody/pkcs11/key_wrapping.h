// A token without a usable AES mode wraps data keys with RSA-OAEP (RFC 8017). This process then
// performs the steps that need no private key: it encrypts to the public key, and removes the
// padding if the token cannot. This header defines the types for those steps, which
// key_wrapping.cpp implements along with the AES modes.

#pragma once

#include <cstdint>
#include <optional>

#include "crypto/base/bytes.h"
#include "node/custody/backend.h"

namespace quorate::custody::pkcs11 {

// Both numbers are big-endian, as tokens report them.
struct RsaPublicKey {
  Bytes modulus;
  Bytes exponent;
};

inline constexpr std::size_t longest_modulus = 512;  // 4096 bits

// The hash function for both MGF1 and the OAEP label, which is always empty.
enum class OaepHash : std::uint8_t { sha1, sha256 };

}  // namespace quorate::custody::pkcs11
