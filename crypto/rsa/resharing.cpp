#include "crypto/rsa/resharing.h"

#include <algorithm>
#include <bit>

#include "crypto/base/plant.h"
#include "crypto/rsa/interpolation.h"

namespace quorate::rsa {

namespace {

constexpr std::uint32_t max_refreshes = 65'536;

std::size_t index_bits(std::size_t members) {
  return static_cast<std::size_t>(std::bit_width(members));
}

Shape shape_after(const Change& change) {
  return {shape_of(change.base).modulus_bits, change.threshold, change.members};
}

// Returns R, the length of a dealer's random coefficients. In a reshare, they must mask the part of
// the dealer's share that depends on the key, which is below 2^(B - 169). docs/protocol/dealing.md
// gives the argument.
std::size_t sub_coefficient_bits(const Change& change) {
  if (change.is_refresh)
    return bounds_of(shape_after(change), Integer(change.base.scale)).coefficient_bits;
  return change.base.share_bits + factorial(change.members).bits() + 1;
}

// Returns the factor by which a dealer multiplies its share to get its constant term: zero in a
// refresh, and the new n! in a reshare. With a factor of 1, receiver j would learn the dealer's
// share modulo j.
Integer constant_factor(const Change& change) {
  return change.is_refresh ? Integer() : factorial(change.members);
}

// Returns v^g(receiver) for the dealer's polynomial g, by Horner's rule on the commitments. The
// constant term comes from the dealer's existing verification key, so the dealer cannot choose it.
Integer committed_power(const Change& change, const Modulus& modulus, const Delivery& delivery,
                        const SubDeal& deal) {
  Integer power(1);
  for (auto next = deal.commitments.rbegin(); next != deal.commitments.rend(); ++next) {
    power = modulus.power(modulus.product(power, Integer(*next)), Integer(delivery.receiver));
  }
  const Integer key(change.base.verification_keys.at(delivery.dealer - 1U));
  return modulus.product(power, modulus.power(key, constant_factor(change)));
}

// Describes how receiver j combines sub-shares: j * offset + the sum of weight * sub-share. Some
// Lagrange weights of a reshare are negative, and the offset keeps every intermediate sum positive.
// Its term vanishes at j = 0, so it does not change the shared secret.
struct Weighting {
  std::map<std::uint16_t, Integer> weights;
  Integer offset;
};

template <typename ByDealer>
Weighting weighting_of(const Change& change, const ByDealer& dealt) {
  Powers ones;
  for (const auto& [dealer, part] : dealt) {
    if (change.is_refresh || ones.size() < change.base.threshold) ones.emplace(dealer, Integer(1));
  }
  if (change.is_refresh) return {std::move(ones), Integer()};
  auto weights = lagrange(ones, 0, factorial(change.base.verification_keys.size()));
  Integer total;
  for (const auto& [dealer, weight] : weights)
    total = weight.is_negative() ? total - weight : total + weight;
  const std::size_t exponent = sub_share_bits(change) + total.bits();
  Bytes power_of_two(exponent / 8 + 1);
  power_of_two[0] = static_cast<std::uint8_t>(1U << (exponent % 8));
  return {std::move(weights), Integer(power_of_two)};
}

// Returns the parameters of the sharing after the change, with the verification keys left empty.
Sharing sharing_after(const Change& change, std::size_t offset_bits) {
  Sharing next = change.base;
  next.verification_keys.clear();
  next.refreshes = change.is_refresh ? next.refreshes + 1 : 0;
  if (change.is_refresh) return next;
  const Integer scale = Integer(next.scale) * factorial(change.base.verification_keys.size()) *
                        factorial(change.members);
  next.threshold = change.threshold;
  next.scale = scale.bytes();
  // A new share is below (n + 1) * offset. All later refreshes together add less than the bound
  // that `bounds_of()` gives for a share at the new scale.
  next.share_bits =
      static_cast<std::uint32_t>(std::max(offset_bits + index_bits(change.members),
                                          bounds_of(shape_after(change), scale).share_bits + 1));
  return next;
}

// Returns the worst case of `sharing_after()` over all sets of dealers. No Lagrange weight exceeds
// D * n^(t - 1).
Sharing longest_sharing_after(const Change& change) {
  const Shape before = shape_of(change.base);
  const std::size_t weight_bits =
      factorial(before.members).bits() + before.threshold * index_bits(before.members);
  return sharing_after(change, sub_share_bits(change) + weight_bits + 1);
}

}  // namespace

std::size_t sub_share_bits(const Change& change) {
  return sub_coefficient_bits(change) + (change.threshold - 1U) * index_bits(change.members) + 1;
}

Status check_change(const Change& change) {
  if (change.is_refresh && change.base.refreshes >= max_refreshes)
    return fail(Code::limits, "an RSA root allows at most 65,536 refreshes in a row: reshare it");
  if (longest_sharing_after(change).share_bits <= 2 * shape_of(change.base).modulus_bits)
    return Done{};
  return fail(
      Code::limits,
      "RSA shares grow with each reshare, and these would become too long: deal a new root");
}

std::size_t reshares_left(const Sharing& sharing) {
  Change change{sharing, false, sharing.threshold, sharing.verification_keys.size()};
  std::size_t left = 0;
  for (; check_change(change); ++left) {
    change.base = longest_sharing_after(change);
    change.base.verification_keys.resize(change.members);  // only their count matters
  }
  return left;
}

Result<SubDeal> deal_again(const Change& change, const ByteArray<32>& ceremony, const Share& own,
                           const std::vector<dkg::ReceivePublicKey>& receivers, Entropy& entropy) {
  const Modulus modulus{Integer(change.base.modulus)};
  SubDeal deal;
  std::vector<SecretInteger> coefficients(change.threshold);  // the highest first
  coefficients.back() = own.secret.times_plus(constant_factor(change), {});
  std::size_t bits = sub_coefficient_bits(change);
  if (QUORATE_PLANTED(short_reshare_coefficients) && !change.is_refresh) bits = 8;
  for (auto next = coefficients.rbegin() + 1; next != coefficients.rend(); ++next) {
    *next = SecretInteger::draw(bits, entropy);
    deal.commitments.push_back(
        modulus.power(Integer(change.base.base), *next).bytes(modulus.size()));
  }
  const DealContext context{ceremony, shape_after(change), sub_share_bits(change)};
  for (const Share& share : evaluate(coefficients, change.members)) {
    QUORATE_TRY(deal.envelopes.emplace_back(),
                seal(share, context, receivers.at(share.holder - 1U), entropy));
  }
  return deal;
}

Status check_commitments(const Change& change, const SubDeal& deal) {
  const Modulus modulus{Integer(change.base.modulus)};
  // The product is invertible only if every factor is, so one test covers all commitments.
  Integer product(1);
  for (const Bytes& commitment : deal.commitments) {
    const Integer number(commitment);
    product = number < modulus.value() ? modulus.product(product, number) : Integer();
  }
  if (modulus.is_unit(product)) return Done{};
  return fail(Code::deal_invalid,
              "invalid RSA deal: a commitment is out of range, or has a factor of the modulus; the "
              "member that dealt it is faulty or malicious, so have its operator investigate");
}

std::optional<Share> open_sub_share(const Change& change, const Delivery& delivery,
                                    const SubDeal& deal, const dkg::ReceiveKey& key) {
  const DealContext context{delivery.ceremony, shape_after(change), sub_share_bits(change)};
  Result<Share> share =
      open(deal.envelopes.at(delivery.receiver - 1U), context, delivery.receiver, key);
  if (!share || share->secret.bits() > context.dealt_bits) return std::nullopt;
  const Modulus modulus{Integer(change.base.modulus)};
  if (modulus.power(Integer(change.base.base), share->secret) !=
      committed_power(change, modulus, delivery, deal))
    return std::nullopt;
  return *std::move(share);
}

Result<Sharing> next_sharing(const Change& change, const SubDeals& deals) {
  const Modulus modulus{Integer(change.base.modulus)};
  const Weighting weighting = weighting_of(change, deals);
  const Integer offset_power = modulus.power(Integer(change.base.base), weighting.offset);
  Sharing next = sharing_after(change, weighting.offset.bits());
  for (std::size_t index = 0; index < change.members; ++index) {
    const auto receiver = static_cast<std::uint16_t>(index + 1);
    Fraction key{change.is_refresh ? Integer(change.base.verification_keys.at(index))
                                   : modulus.power(offset_power, Integer(receiver))};
    for (const auto& [dealer, weight] : weighting.weights) {
      const Integer power =
          committed_power(change, modulus, {{}, dealer, receiver}, deals.at(dealer));
      Integer& fraction_part = weight.is_negative() ? key.denominator : key.numerator;
      fraction_part = modulus.product(
          fraction_part, modulus.power(power, weight.is_negative() ? -weight : weight));
    }
    // If the previous sharing is invalid, the denominator may have no inverse. The key then becomes
    // zero, which `check_sharing()` rejects.
    next.verification_keys.push_back(
        modulus.product(key.numerator, modulus.inverse(key.denominator).value_or(Integer()))
            .bytes());
  }
  QUORATE_CHECK(check_sharing(next));
  return next;
}

Share next_share(const Change& change, const std::map<std::uint16_t, Share>& received,
                 const SecretInteger& before) {
  const Weighting weighting = weighting_of(change, received);
  const std::uint16_t holder = received.begin()->second.holder;
  SecretInteger sum = change.is_refresh
                          ? before.times_plus(Integer(1), {})
                          : SecretInteger((weighting.offset * Integer(holder)).bytes());
  for (const auto& [dealer, weight] : weighting.weights)
    sum = received.at(dealer).secret.times_plus(weight, sum);
  return {holder, std::move(sum)};
}

}  // namespace quorate::rsa
