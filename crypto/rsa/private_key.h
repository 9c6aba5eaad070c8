// A whole RSA key, as a dealer has it for some minutes. It signs nothing: it can only be dealt.

#pragma once

#include <functional>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/rsa/integer.h"

namespace quorate::rsa {

inline constexpr std::uint32_t public_exponent = 65537;

struct Progress {
  std::size_t primes;      // found so far: 0 or 1
  std::size_t candidates;  // tested so far
};

class PrivateKey {
 public:
  // Of two safe primes. The same entropy gives the same key. `report` is called for each candidate.
  // Fails with `key_not_allowed` for a size that is_modulus_bits() refuses.
  static Result<PrivateKey> generate(std::size_t bits, Entropy& entropy,
                                     const std::function<void(const Progress&)>& report = {});

  // A key that exists. The caller wipes p and q. Fails with `key_not_allowed`, and says which: another
  // size, e is not 65537, more than two primes, primes that are none, close or lopsided, ROCA.
  struct Numbers {
    ByteView modulus;
    ByteView exponent;  // e
    ByteView p;
    ByteView q;
  };
  static Result<PrivateKey> from(const Numbers& numbers);

  const Bytes& modulus() const { return modulus_; }
  const SecretInteger& private_exponent() const { return exponent_; }

 private:
  PrivateKey(Bytes modulus, SecretInteger exponent)
      : modulus_(std::move(modulus)), exponent_(std::move(exponent)) {}

  Bytes modulus_;
  SecretInteger exponent_;
};

}  // namespace quorate::rsa
