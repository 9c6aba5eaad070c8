// The signing package, which is the input to FROST's second round, and the public values derived
// from it. Signers and the aggregator must derive identical values, so they share this code.
//
// Comments in this module use these symbols:
//
//   B, L     base point and its order          rho      a signer's binding factor
//   s, Y     a signer's share, and s·B         lambda   a signer's Lagrange coefficient
//   D, E     hiding and binding commitments    R        group commitment, the sum of D + rho·E
//   z        a partial signature               c        challenge

#pragma once

#include <map>

#include <span>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/scalar.h"
#include "crypto/frost/identifier.h"

namespace quorate::frost {

// The public commitment to a nonce pair, which a signer publishes in round one.
struct Commitment {
  Identifier signer;
  ed25519::Point hiding;   // D
  ed25519::Point binding;  // E

  friend bool operator==(const Commitment&, const Commitment&) = default;
};

// A root's key, threshold and members in one epoch. A node must load this from its own store, never
// from a request. Otherwise a caller could obtain partial signatures for a group key of its choice.
struct Quorum {
  Epoch epoch;
  std::uint16_t threshold;
  ed25519::Point group_key;
  std::vector<Identifier> members;  // ascending
};

// A message and the commitments of a valid set of signers.
class Package {
 public:
  // Fails with `wrong_participants` unless `chosen` has exactly `threshold` commitments from
  // members, strictly ascending by signer. The list is never sorted or repaired, because signers
  // that disagreed about its order would compute different binding factors.
  static Result<Package> make(const Quorum& quorum, Bytes message, std::vector<Commitment> chosen);

  // Lets a signer validate the commitments first and supply the message once it is known.
  void set_message(Bytes message) { message_ = std::move(message); }

  Epoch epoch() const { return epoch_; }
  const ed25519::Point& group_key() const { return group_key_; }
  const Bytes& message() const { return message_; }
  const std::vector<Commitment>& commitments() const { return commitments_; }
  const Commitment* find(Identifier signer) const;  // null if the signer is not in the package

 private:
  Package(const Quorum& quorum, Bytes message, std::vector<Commitment> chosen);

  Epoch epoch_;
  ed25519::Point group_key_;
  Bytes message_;
  std::vector<Commitment> commitments_;  // ascending, as RFC 9591 encodes them
};

using BindingFactors = std::map<Identifier, ed25519::Scalar>;  // rho_i

// Implements compute_binding_factors (RFC 9591 section 4.4). Each factor covers the group key, the
// message and all commitments, which ties a partial signature to this one session.
BindingFactors binding_factors(const Package& package);

// RFC 9591 section 4.5, compute_group_commitment. Fails with `identity_reached`.
Result<ed25519::Point> group_commitment(const Package& package, const BindingFactors& factors);

// Implements compute_challenge (RFC 9591 section 4.6), which equals Ed25519's challenge.
ed25519::Scalar challenge(const ed25519::Point& group_commitment, const ed25519::Point& group_key,
                          ByteView message);

// Returns the Lagrange coefficient of `signer` for interpolating at `x` over `set` (for x = 0, RFC
// 9591 section 4.2). Fails with `unknown_participant` if `signer` is not in the set, or with
// `wrong_participants` if the set is not strictly ascending.
Result<ed25519::Scalar> lagrange_coefficient(std::span<const Identifier> set, Identifier signer,
                                             std::uint16_t x = 0);

// Returns the coefficient at 0 over the package's signers. Aborts if `signer` is not among them.
ed25519::Scalar lagrange_coefficient(const Package& package, Identifier signer);

}  // namespace quorate::frost
