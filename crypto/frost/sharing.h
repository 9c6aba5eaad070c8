// The three ways in which deals become shares. With g_j the polynomial of dealer j:
//
//   new_key   g_j(0) is drawn          s'_i = sum of g_j(i)
//   refresh   g_j(0) = 0               s'_i = s_i + sum of g_j(i)         Herzberg et al. 1995
//   reshare   g_j(0) = s_j             s'_i = sum of lambda_j·g_j(i)      Desmedt and Jajodia 1997
//
// A refresh deals g(x) = x·h(x), and its Polynomial and Commitments are those of h, t-1 of them: a
// constant that would shift the key can't be expressed.

#pragma once

#include <map>
#include <span>

#include "crypto/frost/envelope.h"
#include "crypto/frost/receiver.h"

namespace quorate::dkg {

enum class Sharing { new_key, refresh, reshare };

// How many coefficients a dealer commits to.
std::uint16_t commitments_of_a_deal(Sharing sharing, std::uint16_t threshold);

// g(receiver).
ed25519::SecretScalar dealt_share(Sharing sharing, const Polynomial& polynomial,
                                  frost::Identifier receiver);

// Every receiver's dealt_share(), sealed to its key. Fails as seal() does.
Result<std::map<frost::Identifier, Envelope>> seal_shares(
    Sharing sharing, const Polynomial& polynomial,
    const std::map<frost::Identifier, ReceivePublicKey>& receivers, Entropy& entropy);

// check_share() of what dealt_share() gives. Fails with `share_invalid`.
Status check_dealt_share(Sharing sharing, frost::Identifier receiver,
                         const ed25519::SecretScalar& share, const Commitments& commitments);

// Of a reshare: does the dealer deal the share that it has in `base`? Fails with `share_invalid`.
Status check_dealt_constant(const Commitments& base, frost::Identifier dealer,
                            const Commitments& commitments);

// What follows from the deals, by dealer. `base` are the commitments of the shares before; a new
// key has none. Fails with `identity_reached`, `wrong_participants` (lengths that differ, fewer
// dealers of a reshare than the base's threshold), and `share_invalid` where the key would change.
Result<Outcome> combine(Sharing sharing, const Commitments& base,
                        const std::map<frost::Identifier, Commitments>& deals,
                        std::span<const frost::Identifier> members);

// What one receiver makes of the shares that it got, by dealer. In a refresh it adds its old one.
ed25519::SecretScalar combine_shares(
    Sharing sharing, const std::map<frost::Identifier, ed25519::SecretScalar>& shares);

}  // namespace quorate::dkg
