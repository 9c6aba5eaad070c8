// What stands inside a public blob, for the files of this module that do arithmetic with it.

#pragma once

#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::ssh {

// Views into the blob. Each kind fills its own fields, the others stay empty.
struct KeyFields {
  KeyKind kind;
  ByteView point;     // Ed25519: 32 bytes; ECDSA: 04 ‖ x ‖ y, in the size of its curve
  ByteView exponent;  // RSA, without leading zeros
  ByteView modulus;
  std::string application;  // FIDO
};

// RFC 5656 section 10.1.
struct Curve {
  std::string_view name;
  int openssl;             // its number there
  std::size_t coordinate;  // how many bytes one has
};

// Of an ECDSA key, FIDO's among them.
const Curve& curve_of(KeyKind kind);

// The layout only: whether the numbers make a good key is PublicKey::parse()'s question.
[[nodiscard]] Result<KeyFields> read_key_fields(ByteView blob);

// For SSH and JWS alike, with a key whose numbers were checked. Both fail with `signature_invalid`.
enum class RsaPadding { pkcs1, pss };  // the salt of PSS is as long as the hash
// `hash_name` is OpenSSL's, such as SHA256.
[[nodiscard]] Status verify_rsa(const KeyFields& key, const std::string& hash_name,
                                RsaPadding padding, ByteView signature, ByteView message);
[[nodiscard]] Status verify_ecdsa(const KeyFields& key, ByteView r, ByteView s, ByteView message);

}  // namespace quorate::ssh
