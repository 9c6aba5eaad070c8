#include "crypto/ed25519/signing_key.h"

#include <sodium.h>

#include "crypto/base/invariant.h"
#include "crypto/ed25519/foreign_key.h"

namespace quorate::ed25519 {
namespace {

Point derive(const SecretBytes<32>& seed, SecretBytes<64>& key) {
  ByteArray<32> public_key;
  QUORATE_INVARIANT(crypto_sign_seed_keypair(public_key.data(), key.writable().data(),
                                             seed.expose().data()) == 0);
  const Result<Point> point = Point::parse(public_key);
  QUORATE_INVARIANT(point.has_value());  // a clamped multiple of B is of prime order
  return *point;
}

}  // namespace

SigningKey::SigningKey(const SecretBytes<32>& seed) : public_key_(derive(seed, key_)) {}

Signature SigningKey::sign(ByteView message) const {
  Signature signature;
  QUORATE_INVARIANT(crypto_sign_detached(signature.data(), nullptr, message.data(), message.size(),
                                         key_.expose().data()) == 0);
  return signature;
}

SecretBytes<32> SigningKey::seed() const {
  SecretBytes<32> seed;
  QUORATE_INVARIANT(crypto_sign_ed25519_sk_to_seed(seed.writable().data(), key_.expose().data()) ==
                    0);
  return seed;
}

SecretScalar SigningKey::scalar() const {
  // The scalar is the clamped first half of SHA-512(seed), which is exactly what libsodium's
  // conversion to an X25519 secret returns.
  ByteArray<64> wide{};
  QUORATE_INVARIANT(crypto_sign_ed25519_sk_to_curve25519(wide.data(), key_.expose().data()) == 0);
  return SecretScalar::reduce(wide);
}

bool verifies(const Point& key, ByteView message, ByteView signature) {
  return verifies_for(key.bytes(), message, signature);
}

}  // namespace quorate::ed25519
