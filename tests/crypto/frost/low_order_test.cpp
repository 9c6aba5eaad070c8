// X25519 keys of low order, with which the shared secret is zero and so known to everybody, and
// the unusual but harmless keys around them. libsodium and OpenSSL judge each key.

#include <algorithm>
#include <set>

#include <gtest/gtest.h>
#include <openssl/bn.h>
#include <openssl/evp.h>
#include <sodium.h>

#include "crypto/frost/box_key.h"
#include "crypto/frost/envelope.h"
#include "tests/crypto/vartime/against_libsodium.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::dkg {
namespace {

// p + offset, for offsets up to 18.
ReceivePublicKey near_p(int offset) {
  ReceivePublicKey key;
  key.fill(0xff);
  key.front() = static_cast<std::uint8_t>(0xed + offset);
  key.back() = 0x7f;
  return key;
}

// u = (1 + y) / (1 - y), RFC 7748 section 4.1. libsodium's own conversion refuses these points.
ReceivePublicKey montgomery_of(ByteArray<32> edwards) {
  edwards.back() &= 0x7f;
  BN_CTX* context = BN_CTX_new();
  BN_CTX_start(context);
  const BIGNUM* p = BN_lebin2bn(near_p(0).data(), 32, BN_CTX_get(context));
  const BIGNUM* y = BN_lebin2bn(edwards.data(), 32, BN_CTX_get(context));
  BIGNUM* u = BN_CTX_get(context);
  BIGNUM* divisor = BN_CTX_get(context);
  ReceivePublicKey key{};
  EXPECT_TRUE(BN_mod_add(u, BN_value_one(), y, p, context) == 1 &&
              BN_mod_sub(divisor, BN_value_one(), y, p, context) == 1 &&
              BN_mod_inverse(divisor, divisor, p, context) != nullptr &&
              BN_mod_mul(u, u, divisor, p, context) == 1 &&
              BN_bn2lebinpad(u, key.data(), 32) == 32);
  BN_CTX_end(context);
  BN_CTX_free(context);
  return key;
}

// X25519 ignores the top bit, so each number has two encodings.
std::set<ReceivePublicKey> with_either_top_bit(const std::set<ReceivePublicKey>& keys) {
  std::set<ReceivePublicKey> all = keys;
  for (ReceivePublicKey key : keys) {
    key.back() ^= 0x80;
    all.insert(key);
  }
  return all;
}

// Those of the curve; -1, which lies on the twist; and 0 and 1 once more as p and p + 1.
std::set<ReceivePublicKey> low_order_keys() {
  std::set<ReceivePublicKey> keys = {near_p(-1), near_p(0), near_p(1)};
  for (unsigned torsion = 1; torsion < 8; ++torsion) {
    keys.insert(montgomery_of(testing::sodium_point({}, torsion)));
  }
  EXPECT_EQ(keys.size(), 7U);
  return with_either_top_bit(keys);
}

bool openssl_derives(const ReceiveKey& own, const ReceivePublicKey& other) {
  EVP_PKEY* secret =
      EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, own.secret.expose().data(), 32);
  EVP_PKEY* peer = EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, other.data(), 32);
  EVP_PKEY_CTX* context = EVP_PKEY_CTX_new(secret, nullptr);
  ByteArray<32> shared;
  std::size_t size = shared.size();
  const bool derives = EVP_PKEY_derive_init(context) == 1 &&
                       EVP_PKEY_derive_set_peer(context, peer) == 1 &&
                       EVP_PKEY_derive(context, shared.data(), &size) == 1;
  EVP_PKEY_CTX_free(context);
  EVP_PKEY_free(peer);
  EVP_PKEY_free(secret);
  return derives;
}

// Whether we seal a share to this key. Fails the test if a judge, or a function of ours, disagrees.
bool we_seal_to(const ReceivePublicKey& key) {
  SCOPED_TRACE(to_hex(key));
  testing::SeededEntropy entropy(4);
  const ReceiveKey own = ReceiveKey::generate(entropy);
  const Result<Envelope> envelope = seal(ed25519::SecretScalar::draw(entropy), key, entropy);
  const bool is_sealed = envelope.has_value();
  if (!is_sealed) {
    EXPECT_EQ(envelope.error().code, Code::malformed);
  }
  EXPECT_EQ(is_usable(key), is_sealed);
  EXPECT_EQ(box_key(own, key).has_value(), is_sealed);
  EXPECT_EQ(openssl_derives(own, key), is_sealed);
  ByteArray<32> shared;
  EXPECT_EQ(crypto_scalarmult(shared.data(), own.secret.expose().data(), key.data()) == 0,
            is_sealed);
  return is_sealed;
}

TEST(LowOrderKeys, GetNoShareInAnyEncoding) {
  for (const ReceivePublicKey& key : low_order_keys()) EXPECT_FALSE(we_seal_to(key)) << to_hex(key);
}

// Small numbers, of which about half lie on the twist; numbers around p; keys one bit away.
TEST(LowOrderKeys, AreTheOnlyKeysThatAreRefused) {
  const std::set<ReceivePublicKey> low = low_order_keys();
  std::set<ReceivePublicKey> keys;
  for (std::uint8_t small = 0; small < 32; ++small) keys.insert(ReceivePublicKey{small});
  for (int offset = -18; offset <= 18; ++offset) keys.insert(near_p(offset));
  for (const ReceivePublicKey& key : low) {
    for (std::size_t at = 0; at < key.size(); ++at) {
      ReceivePublicKey changed = key;
      changed[at] ^= 0x40;
      keys.insert(changed);
    }
  }
  for (const ReceivePublicKey& key : with_either_top_bit(keys)) {
    EXPECT_EQ(we_seal_to(key), !low.contains(key)) << to_hex(key);
  }
}

// The envelope is correct for a shared secret of zero, which a receiver without the check computes.
TEST(LowOrderKeys, OpenNoEnvelope) {
  testing::SeededEntropy entropy(5);
  const ReceiveKey receiver = ReceiveKey::generate(entropy);
  const ByteArray<32> zeros{};
  const ByteArray<32> share = {7};
  ByteArray<32> known_key;
  crypto_core_hsalsa20(known_key.data(), zeros.data(), zeros.data(), nullptr);
  for (const ReceivePublicKey& ephemeral : low_order_keys()) {
    Bytes both(ephemeral.begin(), ephemeral.end());
    append(both, receiver.public_key);
    ByteArray<crypto_box_NONCEBYTES> nonce;
    crypto_generichash(nonce.data(), nonce.size(), both.data(), both.size(), nullptr, 0);
    Envelope envelope;
    std::ranges::copy(ephemeral, envelope.begin());
    ASSERT_EQ(crypto_box_easy_afternm(&envelope[ephemeral.size()], share.data(), share.size(),
                                      nonce.data(), known_key.data()),
              0);
    const auto opened = open(envelope, receiver);
    ASSERT_FALSE(opened.has_value()) << to_hex(ephemeral);
    EXPECT_EQ(opened.error().code, Code::envelope_invalid);
  }
}

}  // namespace
}  // namespace quorate::dkg
