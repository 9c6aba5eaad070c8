// Lagrange interpolation in the exponent, modulo N. Members do not know the group's order, so they
// cannot divide exponents. Every coefficient is therefore multiplied by D = n! (`delta`), which
// makes it an integer.

#pragma once

#include <map>

#include "crypto/rsa/integer.h"

namespace quorate::rsa {

// Maps a member's index i in 1..n to g^s_i, for some common base g.
using Powers = std::map<std::uint16_t, Integer>;

Integer factorial(std::size_t members);

// Returns the coefficient l(i, at) for each index i in `known`: D times the product of (at - h) /
// (i - h) over all other indices h. The values in `known` are ignored.
std::map<std::uint16_t, Integer> lagrange(const Powers& known, std::uint16_t at,
                                          const Integer& delta);

// A quotient whose division is deferred, because a modular inversion costs as much as hundreds of
// multiplications.
struct Fraction {
  Integer numerator{1};
  Integer denominator{1};
};

// Given the powers g^f(i) for a polynomial f, returns g^(D·f(at)).
Fraction interpolate(const Modulus& modulus, const Powers& known, std::uint16_t at,
                     const Integer& delta);

// Tests fraction^exponent = value by cross-multiplying, which avoids an inversion.
bool has_power(const Modulus& modulus, const Fraction& fraction, std::uint32_t exponent,
               const Integer& value);

}  // namespace quorate::rsa
