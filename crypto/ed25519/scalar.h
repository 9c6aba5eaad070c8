// Integers modulo the order L of Ed25519's prime-order subgroup. Public and secret values have
// separate types, so that the compiler catches accidental leaks. A `Scalar` may be copied, compared
// and sent. Arithmetic on a `SecretScalar` always yields another `SecretScalar`.

#pragma once

#include <span>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"

namespace quorate::ed25519 {

class SecretScalar;

class Scalar {
 public:
  static Scalar of(std::uint16_t small);
  static Scalar reduce(const ByteArray<64>& wide);  // little-endian, mod L
  // Parses 32 little-endian bytes (RFC 9591 section 6.1). Fails with `malformed` if the length is
  // wrong or the value is not below L.
  static Result<Scalar> parse(ByteView canonical);

  static Scalar reveal(SecretScalar secret);  // explicitly declassifies the value

  const ByteArray<32>& bytes() const { return bytes_; }
  bool is_zero() const { return *this == Scalar(); }
  Scalar inverted() const;  // aborts if the scalar is zero

  friend Scalar operator+(const Scalar& a, const Scalar& b);
  friend Scalar operator-(const Scalar& a, const Scalar& b);
  friend Scalar operator*(const Scalar& a, const Scalar& b);
  friend bool operator==(const Scalar&, const Scalar&) = default;

 private:
  ByteArray<32> bytes_{};
};

// A scalar that is wiped on destruction and when moved from. It cannot be copied, compared or
// printed. To find where secrets leave the type, search for `expose()` and `Scalar::reveal()`.
class SecretScalar {
 public:
  // Draws a uniform nonzero scalar by reducing 64 random bytes. It retries on zero, which has
  // probability 2^-252.
  static SecretScalar draw(Entropy& entropy);
  // Reduces 64 bytes modulo L and wipes the source.
  static SecretScalar reduce(ByteArray<64>& wiped_source);
  // Parses 32 bytes in constant time. Fails with `malformed` if the value is not below L. Wipes the
  // source even on failure.
  static Result<SecretScalar> parse(std::span<std::uint8_t, 32> wiped_source);

  bool is_zero() const;  // also true after being moved from
  const ByteArray<32>& expose() const { return bytes_.expose(); }

  friend SecretScalar operator+(const SecretScalar& a, const SecretScalar& b);
  friend SecretScalar operator*(const Scalar& a, const SecretScalar& b);

 private:
  SecretScalar() = default;
  SecretBytes<32> bytes_;
};

}  // namespace quorate::ed25519
