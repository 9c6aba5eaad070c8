#include "crypto/frost/sharing.h"

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/ed25519/public_arithmetic.h"
#include "crypto/frost/package.h"

namespace quorate::dkg {

using ed25519::Point;
using ed25519::PublicSum;
using ed25519::Scalar;
using ed25519::SecretScalar;
using frost::Identifier;

namespace {

// Returns the weight of a dealer's contribution: its Lagrange coefficient in a reshare, otherwise
// 1.
template <typename Part>
Scalar weight_of(Sharing sharing, const std::map<Identifier, Part>& parts, Identifier dealer) {
  if (sharing != Sharing::reshare) return Scalar::of(1);
  std::vector<Identifier> dealers;
  dealers.reserve(parts.size());
  for (const auto& [index, part] : parts) dealers.push_back(index);
  const Result<Scalar> weight = frost::lagrange_coefficient(dealers, dealer, 0);
  QUORATE_INVARIANT(weight.has_value());  // map keys are sorted and unique
  return *weight;
}

// Computes the root's commitments after a refresh or reshare, and checks that the group key is
// unchanged. A refresh deals x·h(x), so its commitment k contributes to coefficient k + 1.
Result<Commitments> next_commitments(Sharing sharing, const Commitments& base,
                                     const std::map<Identifier, Commitments>& deals) {
  const bool is_refresh = sharing == Sharing::refresh;
  if (base.empty() || deals.size() < base.size()) {
    return fail(Code::wrong_participants,
                "can't make new shares: fewer dealers than the threshold");
  }
  const std::size_t dealt = is_refresh ? base.size() - 1 : deals.begin()->second.size();
  std::vector<PublicSum> sums(is_refresh ? base.size() : dealt);
  for (std::size_t k = 0; is_refresh && k < base.size(); ++k) sums[k].add(base[k]);
  for (const auto& [dealer, deal] : deals) {
    if (QUORATE_PLANTED(refresh_with_constant) && is_refresh && deal.size() == base.size()) {
      for (std::size_t k = 0; k < deal.size(); ++k) sums[k].add(deal[k]);
      continue;
    }
    if (deal.size() != dealt || deal.empty()) {
      return fail(
          Code::wrong_participants,
          "can't combine the ceremony's deals: the dealers committed to different thresholds; one "
          "is faulty or malicious, so have the operators investigate before you try again");
    }
    const Scalar weight = weight_of(sharing, deals, dealer);
    for (std::size_t k = 0; k < dealt; ++k) {
      if (is_refresh) {
        sums[k + 1].add(deal[k]);
      } else {
        sums[k].add_product(weight, deal[k]);
      }
    }
  }
  Commitments commitments;
  for (const PublicSum& sum : sums) {
    QUORATE_TRY(const Point total, sum.value_vartime());
    commitments.push_back(total);
  }
  if (QUORATE_PLANTED(refresh_with_constant)) return commitments;
  if (commitments.front() != base.front() && !QUORATE_PLANTED(unchecked_dealt_constant)) {
    return fail(Code::share_invalid,
                "the ceremony's deals produce a different key than the root's public key; a dealer "
                "is faulty or malicious, so have the operators investigate before you try again");
  }
  return commitments;
}

}  // namespace

std::uint16_t commitments_of_a_deal(Sharing sharing, std::uint16_t threshold) {
  return sharing == Sharing::refresh ? static_cast<std::uint16_t>(threshold - 1) : threshold;
}

SecretScalar dealt_share(Sharing sharing, const Polynomial& polynomial, Identifier receiver) {
  if (sharing != Sharing::refresh) return polynomial.at(receiver);
  return Scalar::of(receiver.number()) * polynomial.at(receiver);
}

Result<std::map<Identifier, Envelope>> seal_shares(
    Sharing sharing, const Polynomial& polynomial,
    const std::map<Identifier, ReceivePublicKey>& receivers, Entropy& entropy) {
  std::map<Identifier, Envelope> envelopes;
  for (const auto& [receiver, key] : receivers) {
    QUORATE_TRY(const Envelope envelope,
                seal(dealt_share(sharing, polynomial, receiver), key, entropy));
    envelopes.emplace(receiver, envelope);
  }
  return envelopes;
}

Status check_dealt_share(Sharing sharing, Identifier receiver, const SecretScalar& share,
                         const Commitments& commitments) {
  if (sharing != Sharing::refresh) return check_share(receiver, share, commitments);
  if (QUORATE_PLANTED(refresh_with_constant) && check_share(receiver, share, commitments)) {
    return Done{};
  }
  // A refresh commits to h but deals i·h(i), so divide by the receiver's index i first.
  return check_share(receiver, Scalar::of(receiver.number()).inverted() * share, commitments);
}

Status check_dealt_constant(const Commitments& base, Identifier dealer,
                            const Commitments& commitments) {
  if (QUORATE_PLANTED(unchecked_dealt_constant)) return Done{};
  const Result<Point> own = evaluate(base, dealer);
  if (own && !commitments.empty() && commitments.front() == *own) return Done{};
  return fail(Code::share_invalid, "invalid deal: the secret that dealer " +
                                       std::to_string(dealer.number()) +
                                       " deals is not its share of the root's key");
}

Result<Outcome> combine(Sharing sharing, const Commitments& base,
                        const std::map<Identifier, Commitments>& deals,
                        std::span<const Identifier> members) {
  std::vector<Commitments> summands;
  if (sharing == Sharing::new_key) {
    for (const auto& [dealer, deal] : deals) summands.push_back(deal);
  } else {
    QUORATE_TRY(summands.emplace_back(), next_commitments(sharing, base, deals));
  }
  return combine(summands, members);
}

SecretScalar combine_shares(Sharing sharing, const std::map<Identifier, SecretScalar>& shares) {
  std::vector<SecretScalar> weighted;
  weighted.reserve(shares.size());
  for (const auto& [dealer, share] : shares) {
    weighted.push_back(weight_of(sharing, shares, dealer) * share);
  }
  return sum(weighted);
}

}  // namespace quorate::dkg
