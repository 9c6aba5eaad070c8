// Lagrange interpolation in the exponent, where nobody knows the group's order: all is multiplied by
// D = n!, which makes the coefficients integers.

#pragma once

#include <map>

#include "crypto/rsa/integer.h"

namespace quorate::rsa {

// Powers of one base with members' shares, by the members' indices 1..n.
using Powers = std::map<std::uint16_t, Integer>;

Integer factorial(std::size_t members);

// l(i, at) = D * the product of (at - h) / (i - h) over the other indices h, for each index i.
std::map<std::uint16_t, Integer> lagrange(const Powers& known, std::uint16_t at,
                                          const Integer& delta);

// Kept apart, since an inversion costs as much as hundreds of products.
struct Fraction {
  Integer numerator{1};
  Integer denominator{1};
};

// The power at `at`, raised to D.
Fraction interpolate(const Modulus& modulus, const Powers& known, std::uint16_t at,
                     const Integer& delta);

// Whether fraction^exponent = value.
bool has_power(const Modulus& modulus, const Fraction& fraction, std::uint32_t exponent,
               const Integer& value);

}  // namespace quorate::rsa
