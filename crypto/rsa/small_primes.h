#pragma once

#include <cstdint>
#include <vector>

namespace quorate::rsa {

// Returns the odd primes below `limit` in ascending order, by the sieve of Eratosthenes.
inline std::vector<std::uint32_t> odd_primes_below(std::uint32_t limit) {
  std::vector<std::uint8_t> has_factor(limit);
  std::vector<std::uint32_t> primes;
  for (std::uint64_t number = 3; number < limit; number += 2) {
    if (has_factor[number] != 0) continue;
    primes.push_back(static_cast<std::uint32_t>(number));
    for (std::uint64_t multiple = number * number; multiple < limit; multiple += 2 * number)
      has_factor[multiple] = 1;
  }
  return primes;
}

}  // namespace quorate::rsa
