// Partial signatures, and the ordinary RSA signature that t of them give (docs/protocol/rsa.md). A
// partial is x_i = x^(2 D s_i), as long as the modulus. Only its square counts.

#pragma once

#include <map>
#include <span>
#include <vector>

#include "crypto/rsa/dealing.h"
#include "crypto/rsa/padding.h"

namespace quorate::rsa {

// Computed modulo a multiple of N and of a random prime r, and compared modulo r. Nothing where the
// two differ: the machine computed wrongly, and the result might tell bits of the share.
[[nodiscard]] std::optional<Bytes> sign_partial(const Sharing& sharing, const Share& share,
                                                const Padded& message, Entropy& entropy);

// The partials of these messages, in their order, or none at all. Fewer than three are checked as by
// sign_partial(). More share one check that costs a little more than one further partial, and that
// also notices a share or a modulus which was wrong from the start. `share` is of this sharing.
[[nodiscard]] std::optional<std::vector<Bytes>> sign_partials(const Sharing& sharing,
                                                              const Share& share,
                                                              std::span<const Padded> messages,
                                                              Entropy& entropy);

// x^(2 D), as long as the modulus: what a token that holds the share raises to it.
Bytes partial_base(const Sharing& sharing, const Padded& message);

// As long as the modulus, in (0, N), and coprime to N.
bool can_be_partial(const Sharing& sharing, ByteView partial);

// Whether their squares are equal.
bool is_same_partial(const Sharing& sharing, ByteView a, ByteView b);

using Partials = std::map<std::uint16_t, Bytes>;  // by holder

// The signature, verified. Fails with `wrong_participants` unless they are of exactly t members, and
// with `partial_invalid`, which does not tell whose.
Result<Bytes> combine(const Sharing& sharing, const Padded& message, const Partials& partials);

// Whether another member's partial is the one that follows from those of t members. That it is not
// shows no guilt: the errors of two members can cancel in one set.
bool follows_from(const Sharing& sharing, const Partials& partials, std::uint16_t holder,
                  ByteView partial);

}  // namespace quorate::rsa
