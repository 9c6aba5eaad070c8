// Integers of any size, on OpenSSL's BIGNUM: public ones, secret ones, and arithmetic modulo an odd
// number. Bytes are big-endian. Running out of memory ends the process.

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

// Public: the time of every operation depends on its value.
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
  // Of the magnitude: without leading zeros, or in `size` bytes, which must be enough.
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

// A prime, a private exponent, a share or a nonce. Marked for OpenSSL's constant-time code, wiped
// when it dies, and in locked memory after lock_secrets(). No copy, no ==, no <<.
class SecretInteger {
 public:
  SecretInteger();
  explicit SecretInteger(ByteView bytes);  // which the caller wipes
  // Uniform in [0, 2^bits).
  static SecretInteger draw(std::size_t bits, Entropy& entropy);

  std::size_t bits() const;
  void write(std::span<std::uint8_t> out) const;  // which must be long enough
  SecretInteger times_plus(const Integer& factor, const SecretInteger& summand) const;
  // For what hides the secrets that it was made of: a modulus, the response of a proof.
  Integer publish() const;

  const BIGNUM* expose() const { return number_.get(); }
  BIGNUM* writable() { return number_.get(); }

 private:
  Owned<BIGNUM, wipe_and_free> number_;
};

// From now on secret integers and their intermediate values lie in one locked block between guard
// pages, left out of core dumps (OpenSSL's secure heap). Once, before there are threads. False where
// the system does not lock it.
[[nodiscard]] bool lock_secrets();

class Modulus {
 public:
  explicit Modulus(Integer odd);

  const Integer& value() const { return value_; }
  std::size_t size() const { return (value_.bits() + 7) / 8; }  // in bytes
  // In (0, N), and coprime to N.
  bool is_unit(const Integer& number) const;

  Integer product(const Integer& a, const Integer& b) const { return a * b % value_; }
  std::optional<Integer> inverse(const Integer& number) const;
  // Where the exponent is negative, the base must be a unit.
  Integer power(const Integer& base, const Integer& exponent) const;
  // In constant time.
  Integer power(const Integer& base, const SecretInteger& exponent) const;
  // Of each base to the exponent at its place, in about sixteen multiplications a base.
  Integer product_of_powers(std::span<const Integer> bases,
                            std::span<const std::uint32_t> exponents) const;

 private:
  static void release(BN_MONT_CTX* montgomery);

  Integer value_;
  Owned<BN_MONT_CTX, release> montgomery_;
};

}  // namespace quorate::rsa
