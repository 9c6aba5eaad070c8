#include "crypto/frost/signer.h"

#include "crypto/base/invariant.h"
#include "crypto/ed25519/public_arithmetic.h"
#include "crypto/frost/hash.h"

namespace quorate::frost {

using ed25519::Point;
using ed25519::Scalar;
using ed25519::SecretScalar;

namespace {

SecretScalar generate_nonce(const Share& share, Entropy& entropy) {
  for (;;) {
    SecretBytes<32> fresh;
    entropy.fill(fresh.writable());
    ByteArray<64> wide = hash(Domain::nonce, {fresh.expose(), share.secret.expose()});
    SecretScalar nonce = SecretScalar::reduce(wide);
    if (!nonce.is_zero()) return nonce;
  }
}

}  // namespace

bool fits(const Share& share, const Point& verification_share) {
  return !share.secret.is_zero() && Point::base_times(share.secret) == verification_share;
}

NoncePair::NoncePair(SecretScalar hiding, SecretScalar binding, Identifier signer)
    : hiding_(std::move(hiding)),
      binding_(std::move(binding)),
      commitment_{signer, Point::base_times(hiding_), Point::base_times(binding_)} {}

NoncePair NoncePair::generate(const Share& share, Entropy& entropy) {
  // These are separate statements because the evaluation order of arguments is unspecified, and
  // known-answer tests supply the hiding nonce's bytes first.
  SecretScalar hiding = generate_nonce(share, entropy);
  SecretScalar binding = generate_nonce(share, entropy);
  return NoncePair(std::move(hiding), std::move(binding), share.holder);
}

// The nonce pair is passed by value so that this call consumes and wipes it.
// NOLINTNEXTLINE(performance-unnecessary-value-param)
Result<Response> respond(const Share& share, NoncePair nonce, const Package& package) {
  QUORATE_INVARIANT(!nonce.hiding_.is_zero() && !nonce.binding_.is_zero());  // not moved from
  QUORATE_INVARIANT(nonce.commitment_.signer == share.holder);

  if (package.epoch() != share.epoch) {
    return fail(
        Code::wrong_epoch,
        "the client's signing package is for another epoch of the root than this node's share");
  }
  const Commitment* own_commitment = package.find(share.holder);
  if (own_commitment == nullptr || *own_commitment != nonce.commitment_) {
    return fail(
        Code::commitment_mismatch,
        "the client's signing package lacks this node's nonce commitment, or has a different one");
  }

  const BindingFactors factors = binding_factors(package);

  const SecretScalar bound = nonce.hiding_ + factors.at(share.holder) * nonce.binding_;
  if (bound.is_zero())
    return fail(Code::identity_reached,
                "can't make a partial signature: this node's nonces sum to zero; this is a bug, "
                "please report it");
  QUORATE_TRY(const Point commitment, group_commitment(package, factors));
  const Scalar c = challenge(commitment, package.group_key(), package.message());
  const Scalar lambda = lagrange_coefficient(package, share.holder);
  return Response{{share.holder, Scalar::reveal(bound + (lambda * c) * share.secret)},
                  factors.at(share.holder),
                  commitment,
                  &package};
}

Result<Partial> sign(const Share& share, NoncePair nonce, const Package& package) {
  QUORATE_TRY(const Response response, respond(share, std::move(nonce), package));
  return response.partial;
}

// For a correct partial, z·B - (c·lambda)·Y equals this signer's term of R, computed by a different
// route than in `respond()`. Adding the other signers' terms must therefore give the R that was
// used. This function checks a weighted sum of that equation over all responses.
bool are_faultless(std::span<const Response> responses, const Point& verification_share) {
  ed25519::PublicSum recomputed;
  ed25519::PublicSum used;
  Scalar share_factor;
  // The weights are 1, 3, 5, ..., so that opposite flips of one bit in two partials do not cancel.
  Scalar weight = Scalar::of(1);
  for (const auto& [partial, own_factor, commitment, package] : responses) {
    const BindingFactors factors = binding_factors(*package);
    if (factors.at(partial.signer) != own_factor)
      return false;  // the equation would miss this error, which affects z and R alike
    const Commitment* own_commitment = package->find(partial.signer);
    for (const Commitment& other : package->commitments()) {
      if (&other != own_commitment)
        recomputed.add_product(weight, other.hiding)
            .add_product(weight * factors.at(other.signer), other.binding);
    }
    recomputed.add_base_product(weight * partial.value);
    share_factor =
        share_factor - weight * challenge(commitment, package->group_key(), package->message()) *
                           lagrange_coefficient(*package, partial.signer);
    used.add_product(weight, commitment);
    weight = weight + Scalar::of(2);
  }
  const Result<Point> left =
      recomputed.add_product(share_factor, verification_share).value_vartime();
  const Result<Point> right = used.value_vartime();
  return left && right ? *left == *right : !left && !right;
}

}  // namespace quorate::frost
