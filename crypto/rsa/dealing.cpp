#include "crypto/rsa/dealing.h"

#include <algorithm>
#include <bit>
#include <set>

#include "crypto/rsa/interpolation.h"
#include "crypto/rsa/primes.h"
#include "crypto/rsa/small_primes.h"

namespace quorate::rsa {

namespace {

// Sharing over the integers hides the key only statistically, so coefficients are this much longer
// than the secret. Over 65,536 refreshes, the view of t - 1 members depends on the key by less than
// 2^-128.
constexpr std::size_t hiding_bits = 152;
// Headroom for the growth of a share over those refreshes.
constexpr std::size_t refresh_bits = 17;

bool is_quorum(std::size_t threshold, std::size_t members) {
  return threshold >= 2 && threshold <= members && members <= max_members;
}

Unexpected<Error> invalid_deal(const std::string& reason) {
  return fail(Code::deal_invalid, "the RSA key's sharing is invalid: " + reason);
}

// Draws v, a random invertible square other than 1. The 16 extra bytes make the bias negligible.
Integer draw_square(const Modulus& modulus, Entropy& entropy) {
  while (true) {
    Bytes drawn(modulus.size() + 16);
    entropy.fill(drawn);
    Integer square = modulus.product(Integer(drawn), Integer(drawn));
    if (modulus.is_unit(square) && square != Integer(1)) return square;
  }
}

// Interpolates in the exponent to check that the first t verification keys determine all others,
// that they yield the private exponent, and that the first t - 1 do not.
Status check_polynomial(const Sharing& sharing, const Modulus& modulus) {
  const Integer delta = factorial(sharing.verification_keys.size());
  Powers first;
  std::uint16_t index = 0;
  for (const Bytes& key : sharing.verification_keys) {
    if (++index <= sharing.threshold) {
      first.emplace(index, Integer(key));
    } else if (!has_power(modulus, interpolate(modulus, first, index, delta), 1,
                          modulus.power(Integer(key), delta))) {
      return invalid_deal("the verification keys do not lie on one polynomial");
    }
  }
  const Integer target = modulus.power(Integer(sharing.base), delta * Integer(sharing.scale));
  if (!has_power(modulus, interpolate(modulus, first, 0, delta), public_exponent, target))
    return invalid_deal("the shares are not of this key");
  // Compare squares here, as `combine()` does with partials. Otherwise a dealer could negate a
  // value to hide that fewer than t members can sign.
  first.erase(sharing.threshold);
  if (has_power(modulus, interpolate(modulus, first, 0, delta), 2 * public_exponent,
                modulus.product(target, target)))
    return invalid_deal("fewer members than the threshold could sign");
  return Done{};
}

}  // namespace

Shape shape_of(const Sharing& sharing) {
  return {Integer(sharing.modulus).bits(), sharing.threshold, sharing.verification_keys.size()};
}

Bounds bounds_of(const Shape& shape, const Integer& scale) {
  const std::size_t coefficient = shape.modulus_bits + scale.bits() + hiding_bits;
  const auto index = static_cast<std::size_t>(std::bit_width(shape.members));
  return {coefficient, coefficient + (shape.threshold - 1) * index + 1,
          coefficient + shape.threshold * index + refresh_bits};
}

Bounds fresh_bounds(const Shape& shape) { return bounds_of(shape, factorial(shape.members)); }

std::vector<Share> evaluate(const std::vector<SecretInteger>& coefficients, std::size_t members) {
  std::vector<Share> shares(members);
  std::uint16_t holder = 0;
  for (Share& share : shares) {
    share.holder = ++holder;
    for (const SecretInteger& coefficient : coefficients)
      share.secret = share.secret.times_plus(Integer(holder), coefficient);
  }
  return shares;
}

Result<Dealt> deal(const PrivateKey& key, std::uint16_t threshold, std::size_t members,
                   Entropy& entropy) {
  if (!is_quorum(threshold, members))
    return fail(Code::threshold_invalid, "an RSA root needs 2 <= threshold <= members <= 32");
  const Modulus modulus{Integer(key.modulus())};
  const Bounds bounds = fresh_bounds({modulus.value().bits(), threshold, members});
  std::vector<SecretInteger> coefficients(threshold);  // the highest first
  std::generate(coefficients.begin(), coefficients.end() - 1,
                [&] { return SecretInteger::draw(bounds.coefficient_bits, entropy); });
  // The constant term is n!·d. If it were d, member i would learn d modulo i from its share.
  coefficients.back() = key.private_exponent().times_plus(factorial(members), {});

  const Integer base = draw_square(modulus, entropy);
  std::vector<Share> shares = evaluate(coefficients, members);
  std::vector<Bytes> verification_keys;
  verification_keys.reserve(members);
  for (const Share& share : shares) {
    verification_keys.push_back(modulus.power(base, share.secret).bytes());
  }
  return Dealt{fresh_sharing(key.modulus(), threshold, base.bytes(), verification_keys),
               std::move(shares)};
}

Sharing fresh_sharing(ByteView modulus, std::uint16_t threshold, ByteView base,
                      const std::vector<Bytes>& verification_keys) {
  Sharing sharing;
  sharing.modulus = Integer(modulus).bytes();
  sharing.scale = factorial(verification_keys.size()).bytes();
  sharing.threshold = threshold;
  sharing.base = Integer(base).bytes();
  for (const Bytes& key : verification_keys)
    sharing.verification_keys.push_back(Integer(key).bytes());
  sharing.share_bits = static_cast<std::uint32_t>(fresh_bounds(shape_of(sharing)).share_bits);
  return sharing;
}

Status check_form(const Sharing& sharing) {
  const Shape shape = shape_of(sharing);
  const Integer modulus(sharing.modulus);
  if (!is_modulus_bits(shape.modulus_bits) || sharing.modulus.front() == 0 ||
      modulus.remainder(2) == 0)
    return invalid_deal("the modulus is not an odd number of 2048, 3072 or 4096 bits");
  if (!is_quorum(shape.threshold, shape.members))
    return invalid_deal("it must have 2 <= threshold <= members <= 32");
  const auto is_in_range = [&](const Bytes& number) {
    return !number.empty() && number.front() != 0 && Integer(number) < modulus;
  };
  if (!is_in_range(sharing.base) || sharing.base == Bytes{1} ||
      !std::ranges::all_of(sharing.verification_keys, is_in_range))
    return invalid_deal("a verification key or their base is out of range");
  const Integer scale(sharing.scale);
  if (!is_in_range(sharing.scale) || scale % factorial(shape.members) != Integer() ||
      scale.remainder(public_exponent) == 0)
    return invalid_deal("the scale does not fit the number of members");
  if (sharing.share_bits < bounds_of(shape, scale).share_bits ||
      sharing.share_bits > 2 * shape.modulus_bits)
    return invalid_deal("the size of shares is out of range");
  return Done{};
}

Status check_sharing(const Sharing& sharing) {
  QUORATE_CHECK(check_form(sharing));
  const Modulus modulus{Integer(sharing.modulus)};
  static const std::vector<std::uint32_t> primes = odd_primes_below(1U << 16);
  if (std::ranges::any_of(
          primes, [&](std::uint32_t prime) { return modulus.value().remainder(prime) == 0; }))
    return invalid_deal("the modulus has a small factor");
  const std::vector<Bytes>& keys = sharing.verification_keys;
  if (std::set(keys.begin(), keys.end()).size() != keys.size())
    return invalid_deal("two members have the same verification key");
  Integer product(sharing.base);
  for (const Bytes& key : keys) product = modulus.product(product, Integer(key));
  if (!modulus.is_unit(product))
    return invalid_deal("a verification key or their base has a factor of the modulus");
  return check_polynomial(sharing, modulus);
}

Status check_share(const Sharing& sharing, const Share& share) {
  if (share.secret.bits() > fresh_bounds(shape_of(sharing)).dealt_bits)
    return invalid_deal("this member's share is out of range");
  return check_stored_share(sharing, share);
}

Status check_stored_share(const Sharing& sharing, const Share& share) {
  const Shape shape = shape_of(sharing);
  if (share.holder == 0 || share.holder > shape.members)
    return invalid_deal("it has no member " + std::to_string(share.holder));
  if (share.secret.bits() == 0 || share.secret.bits() > sharing.share_bits)
    return invalid_deal("this member's share is out of range");
  const Integer key = Modulus(Integer(sharing.modulus)).power(Integer(sharing.base), share.secret);
  if (key.bytes() != sharing.verification_keys[share.holder - 1U])
    return invalid_deal("this member's share does not fit its verification key");
  return Done{};
}

}  // namespace quorate::rsa
