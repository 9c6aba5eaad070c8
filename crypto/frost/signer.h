// The signer's side of FROST(Ed25519, SHA-512), RFC 9591 section 5. package.h defines the symbols.
//
//   round one   NoncePair nonce = NoncePair::generate(share, entropy);
//               publish nonce.commitment()
//   round two   Result<Partial> partial = sign(share, std::move(nonce), package);
//
// Reusing a nonce pair for different packages lets an observer solve for the share. A `NoncePair`
// therefore cannot be copied or serialized, and `sign()` takes it by value: the call wipes the pair
// whether it succeeds or fails.

#pragma once

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/scalar.h"
#include "crypto/frost/identifier.h"
#include "crypto/frost/package.h"

namespace quorate::frost {

// One member's secret share of a root. Custody unseals it for one operation or batch, and may be
// configured to cache it between uses (node/custody/open_shares.h).
struct Share {
  Identifier holder;
  Epoch epoch;
  ed25519::SecretScalar secret;
};

// Returns true if secret·B equals the member's public verification share. This detects a share that
// was damaged in custody. Signing with it would get an honest node blamed.
[[nodiscard]] bool fits(const Share& share, const ed25519::Point& verification_share);

struct Response;

class NoncePair {
 public:
  // Derives each nonce by hashing 32 random bytes with the share (RFC 9591 section 4.1), the hiding
  // nonce first. The share keeps the nonces secret even if the generator is predictable. It does
  // not help if the generator repeats its output, which repeats the nonces.
  static NoncePair generate(const Share& share, Entropy& entropy);

  const Commitment& commitment() const { return commitment_; }

 private:
  NoncePair(ed25519::SecretScalar hiding, ed25519::SecretScalar binding, Identifier signer);

  ed25519::SecretScalar hiding_;
  ed25519::SecretScalar binding_;
  Commitment commitment_;

  friend Result<Response> respond(const Share&, NoncePair, const Package&);
};

// One signer's partial signature z_i. It is public once sent.
struct Partial {
  Identifier signer;
  ed25519::Scalar value;

  friend bool operator==(const Partial&, const Partial&) = default;
};

// Computes a partial signature (round two, RFC 9591 section 5.2). The caller must already have
// checked the message against the policy. Fails with:
// - `wrong_epoch` if the package and the share belong to different epochs.
// - `commitment_mismatch` if the package does not list this pair's commitment for this signer.
// - `identity_reached` if the group commitment, or this signer's term of it, is the identity.
Result<Partial> sign(const Share& share, NoncePair nonce, const Package& package);

// A partial signature with the intermediate values that `are_faultless()` needs.
struct Response {
  Partial partial;
  ed25519::Scalar binding_factor;
  ed25519::Point group_commitment;
  const Package* package;
};
// Like `sign()`, for a signer that checks its results. `package` must outlive the response.
Result<Response> respond(const Share& share, NoncePair nonce, const Package& package);

// Checks a batch of one signer's own responses for hardware faults, with one equation over public
// values. Never use it on another party's responses: the weights are fixed, so an attacker could
// choose two errors that cancel.
[[nodiscard]] bool are_faultless(std::span<const Response> responses,
                                 const ed25519::Point& verification_share);

}  // namespace quorate::frost
