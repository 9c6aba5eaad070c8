// The receiver's side of distributed key generation (see dealer.h). A receiver verifies each dealt
// share against its dealer's commitments and adds the shares up. It also derives the group key and
// the verification shares, which everyone can compute from the commitments.

#pragma once

#include <map>
#include <span>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/scalar.h"
#include "crypto/frost/dealer.h"
#include "crypto/frost/identifier.h"

namespace quorate::dkg {

// Returns f(index)·B for the committed polynomial f, as the sum of index^k·commitments[k]. For a
// root's combined commitments, this is a member's verification share Y. Fails with
// `identity_reached` if f(index) is zero.
Result<ed25519::Point> evaluate(const Commitments& commitments, frost::Identifier index);

// Fails with `share_invalid` unless share·B = `evaluate(commitments, receiver)`. A zero share is
// valid if the commitments evaluate to the identity, because a complaint against the dealer is
// decided by this equation alone.
Status check_share(frost::Identifier receiver, const ed25519::SecretScalar& share,
                   const Commitments& commitments);

// The public result of all deals, which is identical for every participant.
struct Outcome {
  Commitments commitments;  // A_0 .. A_(t-1); A_0 is the group key
  std::map<frost::Identifier, ed25519::Point> verification_shares;
};

// Adds up the dealers' commitments and derives every member's verification share. Fails with
// `identity_reached` if any result is the identity, or with `wrong_participants` if there are no
// deals or their lengths differ. A longer deal would silently raise the threshold.
Result<Outcome> combine(std::span<const Commitments> deals,
                        std::span<const frost::Identifier> members);

// Adds up one receiver's dealt shares to form its share of the new key. `shares` must not be empty.
ed25519::SecretScalar sum(std::span<const ed25519::SecretScalar> shares);

}  // namespace quorate::dkg
