// A complete RSA private key, which the dealer holds only until it is split into shares
// (dealing.h). The class has no signing operation.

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
  // Generates a key from two safe primes. The same entropy gives the same key. `report` is called
  // for each candidate prime. Fails with `key_not_allowed` if `is_modulus_bits()` rejects the size.
  static Result<PrivateKey> generate(std::size_t bits, Entropy& entropy,
                                     const std::function<void(const Progress&)>& report = {});

  // The big-endian components of an existing key. The caller must wipe `p` and `q`.
  struct Numbers {
    ByteView modulus;
    ByteView exponent;  // e
    ByteView p;
    ByteView q;
  };
  // Imports an existing key. Fails with `key_not_allowed` and a specific message if the size is
  // unsupported, e is not 65537 or has no inverse, the modulus has the ROCA fingerprint or is not
  // the product of two primes p and q, or the primes are too close or too unequal in size.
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
