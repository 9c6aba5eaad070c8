// Arbitrary-precision integers on top of OpenSSL's `BIGNUM`. Public and secret values have separate
// types, so that a secret exponent always selects constant-time exponentiation. Byte strings are
// big-endian. Running out of memory aborts the process.

#pragma once

#include <openssl/types.h>
#include <compare>
#include <cstdint>
#include <optional>
#include <span>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/owned.h"

namespace quorate::rsa {

void wipe_and_free(BIGNUM* number);

// A public signed integer. Its operations take variable time, so it must not hold a secret.
class Integer {
 public:
  explicit Integer(std::int64_t value = 0);
  explicit Integer(ByteView bytes);
  Integer(const Integer& other);
  Integer(Integer&&) noexcept = default;
  Integer& operator=(const Integer& other) { return *this = Integer(other); }
  Integer& operator=(Integer&&) noexcept = default;
  ~Integer() = default;

  std::size_t bits() const;
  // These encode the absolute value, either without leading zeros or padded to `size` bytes. The
  // process aborts if `size` is too small.
  Bytes bytes() const { return bytes((bits() + 7) / 8); }
  Bytes bytes(std::size_t size) const;
  std::uint64_t remainder(std::uint64_t divisor) const;
  bool is_negative() const;

  Integer operator-() const { return Integer() - *this; }
  Integer operator+(const Integer& other) const;
  Integer operator-(const Integer& other) const;
  Integer operator*(const Integer& other) const;
  Integer operator/(const Integer& other) const;  // toward zero
  Integer operator%(const Integer& other) const;  // never negative
  std::strong_ordering operator<=>(const Integer& other) const;
  bool operator==(const Integer& other) const { return std::is_eq(*this <=> other); }

  const BIGNUM* get() const { return number_.get(); }
  BIGNUM* writable() { return number_.get(); }

 private:
  Owned<BIGNUM, wipe_and_free> number_;
};

// A secret such as a prime, private exponent, share or nonce. It has `BN_FLG_CONSTTIME` set, so
// OpenSSL uses constant-time code where it has any. It is wiped on destruction, lives in locked
// memory if created after `lock_secrets()`, and cannot be copied, compared or printed.
class SecretInteger {
 public:
  SecretInteger();
  explicit SecretInteger(ByteView bytes);  // the caller must wipe `bytes`
  // Draws a uniform integer in [0, 2^bits).
  static SecretInteger draw(std::size_t bits, Entropy& entropy);

  std::size_t bits() const;
  void write(std::span<std::uint8_t> out) const;  // pads with zeros; aborts if `out` is too short
  // Returns this * factor + summand.
  SecretInteger times_plus(const Integer& factor, const SecretInteger& summand) const;
  // Declassifies the value. Use it only for a result that hides the secrets it was computed from,
  // such as a modulus or the response of a proof.
  Integer publish() const;

  const BIGNUM* expose() const { return number_.get(); }
  BIGNUM* writable() { return number_.get(); }

 private:
  Owned<BIGNUM, wipe_and_free> number_;
};

// Enables OpenSSL's secure heap: one locked block between guard pages that is excluded from core
// dumps. Secret integers and their intermediate values are then allocated there. Call it once,
// before starting threads. Returns false if the memory could not be protected.
[[nodiscard]] bool lock_secrets();

// Arithmetic modulo a public odd number N.
class Modulus {
 public:
  explicit Modulus(Integer odd);

  const Integer& value() const { return value_; }
  std::size_t size() const { return (value_.bits() + 7) / 8; }  // in bytes
  // Returns true if `number` is in (0, N) and coprime to N.
  bool is_unit(const Integer& number) const;

  Integer product(const Integer& a, const Integer& b) const { return a * b % value_; }
  std::optional<Integer> inverse(const Integer& number) const;
  // Exponentiates in variable time. Aborts if the exponent is negative and the base has no inverse.
  Integer power(const Integer& base, const Integer& exponent) const;
  // Exponentiates in constant time.
  Integer power(const Integer& base, const SecretInteger& exponent) const;
  // Returns the product of bases[i]^exponents[i]. It runs in variable time, with about sixteen
  // multiplications per base.
  Integer product_of_powers(std::span<const Integer> bases,
                            std::span<const std::uint32_t> exponents) const;

 private:
  static void release(BN_MONT_CTX* montgomery);

  Integer value_;
  Owned<BN_MONT_CTX, release> montgomery_;
};

}  // namespace quorate::rsa
