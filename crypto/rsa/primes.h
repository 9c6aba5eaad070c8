// How large keys are, and where their primes come from. The simulator links another file in the place
// of primes.cpp, with small keys and stored primes: nothing else knows a size.

#pragma once

#include <functional>

#include "crypto/base/entropy.h"
#include "crypto/rsa/integer.h"

namespace quorate::rsa {

// 2048, 3072 or 4096.
bool is_modulus_bits(std::size_t bits);

// A prime p of `bits` bits, the top two set, with (p - 1) / 2 prime too. The same entropy gives the
// same prime. `tried` is called for each candidate that is tested: on average some 800 at 1024
// bits, 1,800 at 1536 and 3,300 at 2048.
SecretInteger find_safe_prime(std::size_t bits, Entropy& entropy,
                              const std::function<void()>& tried);

}  // namespace quorate::rsa
