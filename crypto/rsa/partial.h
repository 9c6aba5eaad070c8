// Computes partial RSA signatures, and combines t of them into an ordinary signature. sharing.h
// defines the symbols, and docs/protocol/rsa.md is the specification.
//
// Member i's partial for the padded message x is x_i = x^(2·D·s_i) mod N, encoded at the length of
// the modulus. Combining uses only its square, so partials with equal squares are equivalent.

#pragma once

#include <map>
#include <span>
#include <vector>

#include "crypto/rsa/dealing.h"
#include "crypto/rsa/padding.h"

namespace quorate::rsa {

// Computes a partial signature with a check against hardware faults. It works modulo a multiple of
// N and a random prime r, and compares the result with a separate computation modulo r. Returns
// nullopt on a mismatch, because a faulty result could leak bits of the share.
[[nodiscard]] std::optional<Bytes> sign_partial(const Sharing& sharing, const Share& share,
                                                const Padded& message, Entropy& entropy);

// Returns the partials of `messages` in order, or nullopt if any fault is detected. `share` must
// belong to `sharing`. One or two messages are checked as in `sign_partial()`. Three or more share
// one check, which costs slightly more than an extra partial and also detects a share or modulus
// that was corrupt before the call.
[[nodiscard]] std::optional<std::vector<Bytes>> sign_partials(const Sharing& sharing,
                                                              const Share& share,
                                                              std::span<const Padded> messages,
                                                              Entropy& entropy);

// Returns x^(2·D) at the length of the modulus. An HSM that holds the share computes the partial by
// raising this value to the share.
Bytes partial_base(const Sharing& sharing, const Padded& message);

// Returns true if `partial` has the length of the modulus, is in (0, N), and is coprime to N.
bool can_be_partial(const Sharing& sharing, ByteView partial);

// Returns true if the two partials have the same square modulo N.
bool is_same_partial(const Sharing& sharing, ByteView a, ByteView b);

using Partials = std::map<std::uint16_t, Bytes>;  // by holder

// Combines partials into a signature and verifies it. Fails with `wrong_participants` unless they
// come from exactly t members, or with `partial_invalid` if they yield no valid signature.
// Identifying the faulty member requires proofs (proof.h).
Result<Bytes> combine(const Sharing& sharing, const Padded& message, const Partials& partials);

// Returns true if `partial` matches the value interpolated for `holder` from t other members'
// `partials`. A mismatch does not prove `holder` faulty, even if those partials yield a valid
// signature, because the errors of two members can cancel.
bool follows_from(const Sharing& sharing, const Partials& partials, std::uint16_t holder,
                  ByteView partial);

}  // namespace quorate::rsa
