#include "crypto/rsa/interpolation.h"

namespace quorate::rsa {

Integer factorial(std::size_t members) {
  Integer product(1);
  for (auto factor = static_cast<std::int64_t>(members); factor > 1; --factor)
    product = product * Integer(factor);
  return product;
}

std::map<std::uint16_t, Integer> lagrange(const Powers& known, std::uint16_t at,
                                          const Integer& delta) {
  std::map<std::uint16_t, Integer> coefficients;
  for (const auto& own : known) {
    Fraction coefficient{delta};
    for (const auto& other : known) {
      if (other.first == own.first) continue;
      coefficient.numerator = coefficient.numerator * Integer(at - other.first);
      coefficient.denominator = coefficient.denominator * Integer(own.first - other.first);
    }
    coefficients.emplace(own.first, coefficient.numerator / coefficient.denominator);
  }
  return coefficients;
}

Fraction interpolate(const Modulus& modulus, const Powers& known, std::uint16_t at,
                     const Integer& delta) {
  Fraction out;
  for (const auto& [index, coefficient] : lagrange(known, at, delta)) {
    const bool in_denominator = coefficient.is_negative();
    Integer& fraction_part = in_denominator ? out.denominator : out.numerator;
    fraction_part = modulus.product(
        fraction_part, modulus.power(known.at(index), in_denominator ? -coefficient : coefficient));
  }
  return out;
}

bool has_power(const Modulus& modulus, const Fraction& fraction, std::uint32_t exponent,
               const Integer& value) {
  return modulus.power(fraction.numerator, Integer(exponent)) ==
         modulus.product(value, modulus.power(fraction.denominator, Integer(exponent)));
}

}  // namespace quorate::rsa
