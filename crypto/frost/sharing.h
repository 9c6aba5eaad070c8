// Key generation, refresh and reshare all use the same dealing steps. They differ in the constant
// term of dealer j's polynomial g_j, and in how receiver i computes its new share s'_i:
//
//   new_key   g_j(0) is drawn          s'_i = sum of g_j(i)
//   refresh   g_j(0) = 0               s'_i = s_i + sum of g_j(i)         Herzberg et al. 1995
//   reshare   g_j(0) = s_j             s'_i = sum of lambda_j·g_j(i)      Desmedt and Jajodia 1997
//
// A refresh deals g(x) = x·h(x), and its `Polynomial` and `Commitments` describe h, which has t - 1
// coefficients. A malicious dealer thus cannot express a constant term that would change the key.

#pragma once

#include <map>
#include <span>

#include "crypto/frost/envelope.h"
#include "crypto/frost/receiver.h"

namespace quorate::dkg {

enum class Sharing { new_key, refresh, reshare };

// Returns the number of coefficients that each dealer commits to.
std::uint16_t commitments_of_a_deal(Sharing sharing, std::uint16_t threshold);

// Returns g(receiver), the secret value that the dealer sends to this receiver.
ed25519::SecretScalar dealt_share(Sharing sharing, const Polynomial& polynomial,
                                  frost::Identifier receiver);

// Encrypts each receiver's `dealt_share()` to that receiver's key. Fails like `seal()`.
Result<std::map<frost::Identifier, Envelope>> seal_shares(
    Sharing sharing, const Polynomial& polynomial,
    const std::map<frost::Identifier, ReceivePublicKey>& receivers, Entropy& entropy);

// Verifies a result of `dealt_share()` against the dealer's commitments. Fails with
// `share_invalid`.
Status check_dealt_share(Sharing sharing, frost::Identifier receiver,
                         const ed25519::SecretScalar& share, const Commitments& commitments);

// Verifies that a dealer in a reshare deals its real share: its first commitment must equal its
// verification share under the previous commitments `base`. Fails with `share_invalid`.
Status check_dealt_constant(const Commitments& base, frost::Identifier dealer,
                            const Commitments& commitments);

// Derives the public outcome from `deals`, which is keyed by dealer. `base` holds the previous
// epoch's commitments, and is empty for a new key. Fails with:
// - `identity_reached` if a resulting point is the identity.
// - `wrong_participants` if a deal has the wrong length, or if a refresh or reshare has fewer
//   dealers than the previous threshold.
// - `share_invalid` if the group key would change.
Result<Outcome> combine(Sharing sharing, const Commitments& base,
                        const std::map<frost::Identifier, Commitments>& deals,
                        std::span<const frost::Identifier> members);

// Combines one receiver's dealt shares, which are keyed by dealer. In a refresh, the caller must
// still add the receiver's old share to the result.
ed25519::SecretScalar combine_shares(
    Sharing sharing, const std::map<frost::Identifier, ed25519::SecretScalar>& shares);

}  // namespace quorate::dkg
