// The coordinator's side of FROST(Ed25519, SHA-512): it combines partial signatures, and identifies
// signers that sent invalid ones. The coordinator holds no secret and is not trusted. At worst, it
// can fail to produce a signature.

#pragma once

#include <map>
#include <optional>
#include <vector>

#include "crypto/ed25519/signing_key.h"
#include "crypto/frost/package.h"
#include "crypto/frost/signer.h"

namespace quorate::frost {

// Each member's public verification share Y_i. These must come from the epoch record, never from
// the member whose partial signature is being checked.
using VerificationShares = std::map<Identifier, ed25519::Point>;

// Verifies one partial signature against the package (RFC 9591 section 5.4). An invalid partial is
// evidence against its sender. Note that the result is also false if the signer is not in the
// package, or if the group commitment is the identity.
[[nodiscard]] bool check(const Partial& partial, const Package& package,
                         const ed25519::Point& verification_share);

// Explains why aggregation failed. The error code is one of:
// - `partial_invalid`: `guilty` lists every signer whose partial is invalid, in ascending order.
// - `wrong_participants`: the partials do not match the package's signers, or the verification
//   shares are missing or belong to another key or threshold. `guilty` is empty.
// - `identity_reached`: the commitments cancel out. `guilty` is empty.
struct AggregateFault {
  Error error;
  std::vector<Identifier> guilty;
};

// Combines partials into a signature (RFC 9591 section 5.3). `partials` must have one entry per
// signer, in the package's order. The result is verified as an ordinary Ed25519 signature, and the
// partials are checked individually only if that fails.
Expected<ed25519::Signature, AggregateFault> aggregate(
    const std::vector<Partial>& partials, const Package& package,
    const VerificationShares& verification_shares);

// A fast path that uses the group commitment R reported by the signers instead of computing it.
// `named_r` need not be trusted, because the signature is returned only if it verifies. A failure
// proves nothing about any partial, so the caller must fall back to `aggregate()`.
[[nodiscard]] std::optional<ed25519::Signature> aggregate_with(const ByteArray<32>& named_r,
                                                               std::span<const Partial> partials,
                                                               const ed25519::Point& group_key,
                                                               ByteView message);

}  // namespace quorate::frost
