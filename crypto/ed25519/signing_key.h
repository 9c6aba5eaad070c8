// Ordinary Ed25519 signatures (RFC 8032), used for the identity keys of nodes and clients and to
// verify the signatures that a quorum produces.
//
// Ed25519 implementations disagree on edge cases, but honest nodes must agree on every signature.
// They therefore share one verifier, which accepts exactly what libsodium 1.0.18 accepts.

#pragma once

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/secret_bytes.h"
#include "crypto/ed25519/point.h"

namespace quorate::ed25519 {

using Signature = ByteArray<64>;

class SigningKey {
 public:
  // RFC 8032 section 5.1.5: the seed is the 32-byte private key.
  explicit SigningKey(const SecretBytes<32>& seed);
  static SigningKey draw(Entropy& entropy) {
    SecretBytes<32> seed;
    entropy.fill(seed.writable());
    return SigningKey(seed);
  }

  const Point& public_key() const { return public_key_; }
  Signature sign(ByteView message) const;
  // Returns a copy of the seed, for sealing and for TLS libraries that need the raw key.
  SecretBytes<32> seed() const;
  // Returns the secret s with `public_key()` = s·B. Importing a key splits this value into shares.
  SecretScalar scalar() const;

 private:
  SecretBytes<64> key_;
  Point public_key_;
};

// Returns true if the signature is valid. Runs in variable time, so all inputs must be public.
[[nodiscard]] bool verifies(const Point& key, ByteView message, ByteView signature);

}  // namespace quorate::ed25519
