// RSA key sizes and prime generation. The simulator replaces primes.cpp with a version that has
// small keys and stored primes, so no other code may assume a key size.

#pragma once

#include <functional>

#include "crypto/base/entropy.h"
#include "crypto/rsa/integer.h"

namespace quorate::rsa {

// Returns true for the supported modulus lengths: 2048, 3072 and 4096 bits.
bool is_modulus_bits(std::size_t bits);

// Finds a prime p of `bits` bits whose top two bits are set and for which (p - 1) / 2 is prime too.
// The same entropy gives the same prime. `tried` is called for each tested candidate: on average
// about 800 times at 1024 bits, 1,800 at 1536 and 3,300 at 2048.
SecretInteger find_safe_prime(std::size_t bits, Entropy& entropy,
                              const std::function<void()>& tried);

}  // namespace quorate::rsa
