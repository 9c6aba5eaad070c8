#include "sim/world/person.h"

#include <sodium.h>

#include "proto/ssh/sshsig.h"

namespace quorate::sim {

ed25519::SigningKey key_of(Seed seed, const std::string& label) {
  StreamEntropy entropy(seed, label);
  return ed25519::SigningKey::draw(entropy);
}

Bytes Person::sshsig(std::string_view name_space, ByteView message) const {
  ByteArray<64> digest;
  crypto_hash_sha512(digest.data(), message.data(), message.size());
  const Bytes signed_bytes = ssh::signed_data(name_space, digest);
  return ssh::file_signature(name_space, key.public_key(), key.sign(signed_bytes)).blob();
}

std::string Person::line() const { return ssh::PublicKey::of(key.public_key()).line(name); }

}  // namespace quorate::sim
