#include "crypto/frost/hash.h"

#include <string_view>

#include <sodium.h>

#include "crypto/base/invariant.h"
#include "crypto/base/sha512.h"

namespace quorate::frost {
namespace {

// Returns the ciphersuite's context string followed by the domain's label.
constexpr std::string_view prefix_of(Domain domain) {
  switch (domain) {
    case Domain::rho: return "FROST-ED25519-SHA512-v1rho";
    case Domain::nonce: return "FROST-ED25519-SHA512-v1nonce";
    case Domain::msg: return "FROST-ED25519-SHA512-v1msg";
    case Domain::com: return "FROST-ED25519-SHA512-v1com";
    case Domain::dkg: return "FROST-ED25519-SHA512-v1dkg";
  }
  QUORATE_INVARIANT(false);
}

// SHA-512 for input that may be secret. The state is wiped on destruction.
class Sha512 {
 public:
  Sha512() : state_() { crypto_hash_sha512_init(&state_); }
  ~Sha512() { sodium_memzero(&state_, sizeof state_); }
  Sha512(const Sha512&) = delete;
  Sha512& operator=(const Sha512&) = delete;

  void update(ByteView bytes) { crypto_hash_sha512_update(&state_, bytes.data(), bytes.size()); }
  void update(std::string_view text) { update(bytes_of(text)); }
  ByteArray<64> finish() {
    ByteArray<64> digest;
    crypto_hash_sha512_final(&state_, digest.data());
    return digest;
  }

 private:
  crypto_hash_sha512_state state_;
};

}  // namespace

ByteArray<64> hash(Domain domain, std::initializer_list<ByteView> parts) {
  // These domains hash only public data, so they can use the faster implementation.
  if (domain == Domain::rho || domain == Domain::msg || domain == Domain::com)
    return public_sha512(parts, bytes_of(prefix_of(domain)));
  Sha512 sha;
  sha.update(prefix_of(domain));
  for (ByteView part : parts) sha.update(part);
  return sha.finish();
}

ByteArray<64> hash_challenge(std::initializer_list<ByteView> parts) { return public_sha512(parts); }

}  // namespace quorate::frost
