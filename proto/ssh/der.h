// DER (X.690 section 10), as far as keys and certificates need it. Whatever it forbids is
// `malformed`.

#pragma once

#include <initializer_list>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::der {

enum class Tag : std::uint8_t {
  boolean = 0x01,
  integer = 0x02,
  bit_string = 0x03,
  octet_string = 0x04,
  null = 0x05,
  oid = 0x06,
  utf8_string = 0x0c,
  printable_string = 0x13,
  teletex_string = 0x14,
  ia5_string = 0x16,
  utc_time = 0x17,
  generalized_time = 0x18,
  bmp_string = 0x1e,
  sequence = 0x30,
  set = 0x31,
};
// [number], around plain bytes and around other values.
constexpr Tag primitive(std::uint8_t number) { return static_cast<Tag>(0x80 | number); }
constexpr Tag constructed(std::uint8_t number) { return static_cast<Tag>(0xa0 | number); }

// One value after the other, each below 16 MiB. Views point into the caller's bytes.
class Reader {
 public:
  explicit Reader(ByteView bytes) : rest_(bytes) {}

  bool is_at(Tag tag) const { return !rest_.empty() && Tag{rest_[0]} == tag; }
  bool is_at_end() const { return rest_.empty(); }

  // Its contents.
  Result<ByteView> value(Tag tag);
  // Of an INTEGER that is not negative, without the zero in front.
  Result<ByteView> magnitude();
  Status finish() const;

 private:
  ByteView rest_;
};

// The contents of the one SEQUENCE that these bytes are.
Result<ByteView> only_sequence(ByteView bytes);

Bytes value(Tag tag, std::initializer_list<ByteView> contents);
inline Bytes sequence(std::initializer_list<ByteView> values) {
  return value(Tag::sequence, values);
}
Bytes integer(ByteView magnitude);
Bytes bit_string(ByteView whole_bytes);
Bytes oid(std::initializer_list<std::uint8_t> contents);

}  // namespace quorate::der

namespace quorate::ssh {

// Public keys as X.509 writes them, SubjectPublicKeyInfo (RFC 5280 section 4.1.2.7), of the two
// kinds that trust bundles and access policies name besides Ed25519: RSA (RFC 3279 section 2.3.1)
// and P-256 (RFC 5480). DER with one form each: whatever DER forbids is `malformed`.
//
// A signature that comes with such a key is put into the form in which ssh::verify() judges it, so
// that there is one verifier, with one set of rules.

// Fails as PublicKey::parse() does.
Result<PublicKey> key_of_spki(ByteView der);

// PKCS#1 v1.5 with SHA-256.
Bytes rsa_signature_blob(ByteView signature);
// ECDSA with SHA-256 over P-256: DER SEQUENCE { r, s }, or 64 bytes r ‖ s. `malformed`.
Result<Bytes> ecdsa_signature_blob(ByteView signature);

}  // namespace quorate::ssh
