// The dealer's side of distributed key generation (DKG), which creates a key that no single party
// ever holds. Each dealer draws a polynomial, commits to it, proves that it knows the constant
// term, and sends each receiver the value at that receiver's index. This is PedPoP from the FROST
// paper (Komlo and Goldberg 2020, figure 1), with the proof encoded as in ZF frost.
//
//   Polynomial f = Polynomial::draw(threshold, entropy);
//   publish f.commitments() and f.prove(self, ceremony, SecretScalar::draw(entropy));
//   send f.at(j) to each receiver j, sealed (envelope.h); then destroy f
//
// The proof prevents a rogue-key attack, in which the last dealer subtracts the others' commitments
// from its own and thereby controls the key.

#pragma once

#include <vector>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/scalar.h"
#include "crypto/frost/identifier.h"

namespace quorate::dkg {

// The Feldman commitments phi_0 .. phi_(t-1): each coefficient times B, constant term first.
using Commitments = std::vector<ed25519::Point>;

// A Schnorr proof of knowledge of the constant term, bound to dealer and context.
struct Proof {
  ed25519::Point commitment;  // R
  ed25519::Scalar response;   // mu

  // Parses the 64 bytes R ‖ mu. Fails with `malformed`.
  static Result<Proof> parse(ByteView bytes);
  ByteArray<64> bytes() const;

  friend bool operator==(const Proof&, const Proof&) = default;
};

// A dealer's secret polynomial. It can be moved but not copied, and is wiped on destruction.
class Polynomial {
 public:
  Polynomial(Polynomial&&) noexcept = default;
  Polynomial& operator=(Polynomial&&) noexcept = default;
  Polynomial(const Polynomial&) = delete;
  Polynomial& operator=(const Polynomial&) = delete;
  ~Polynomial() = default;

  // Draws `threshold` coefficients uniformly from 1..L-1.
  static Polynomial draw(std::uint16_t threshold, Entropy& entropy);
  // Uses the given constant term, which must not be zero, and draws the other coefficients.
  static Polynomial draw(ed25519::SecretScalar constant, std::uint16_t threshold, Entropy& entropy);
  // Builds a polynomial for known-answer tests, constant term first. Fails with `malformed` if the
  // list is empty or contains zero, whose commitment would be the identity.
  static Result<Polynomial> of(std::vector<ed25519::SecretScalar> coefficients);

  Commitments commitments() const;
  ed25519::SecretScalar at(frost::Identifier index) const;
  // Proves knowledge of the constant term. `context` identifies the ceremony, so that the proof
  // cannot be replayed in another. `nonce` must be fresh, and is consumed because reusing it would
  // reveal the constant term.
  Proof prove(frost::Identifier dealer, ByteView context, ed25519::SecretScalar nonce) const;

 private:
  explicit Polynomial(std::vector<ed25519::SecretScalar> coefficients);
  std::vector<ed25519::SecretScalar> coefficients_;
};

// Verifies that the dealer knows the discrete logarithm of the first commitment, which must exist.
// Fails with `proof_invalid`, also if the proof is for another dealer or context.
Status check_proof(frost::Identifier dealer, const Commitments& commitments, const Proof& proof,
                   ByteView context);

}  // namespace quorate::dkg
