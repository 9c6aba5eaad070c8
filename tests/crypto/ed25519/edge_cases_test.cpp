// Signatures and keys on which Ed25519 verifiers are known to go wrong. We must judge each as
// libsodium does. OpenSSL is the second judge. It accepts points of low order, which shows that
// those forgeries do satisfy the equation.

#include <set>
#include <vector>

#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <sodium.h>

#include "crypto/ed25519/foreign_key.h"
#include "crypto/ed25519/signing_key.h"
#include "tests/crypto/vartime/against_libsodium.h"

namespace quorate::ed25519 {
namespace {

using testing::Bytes32;
using testing::sodium_point;

const Bytes32 group_order =
    from_hex_exactly<32>("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010")
        .value();

struct SignedMessage {
  Bytes32 key;
  Bytes message;
  Bytes signature;
};

Bytes32 scalar_named(std::string_view label) {
  ByteArray<64> hash;
  crypto_hash_sha512(hash.data(), bytes_of(label).data(), label.size());
  return testing::sodium_reduced(hash);
}

Bytes32 challenge_of(const Bytes32& commitment, const Bytes32& key, ByteView message) {
  Bytes hashed(commitment.begin(), commitment.end());
  append(hashed, key);
  append(hashed, message);
  ByteArray<64> hash;
  crypto_hash_sha512(hash.data(), hashed.data(), hashed.size());
  return testing::sodium_reduced(hash);
}

Bytes signature_of(const Bytes32& commitment, const Bytes32& response) {
  Bytes signature(commitment.begin(), commitment.end());
  append(signature, response);
  return signature;
}

// `commitment` stands for R, whether or not it encodes nonce·B.
SignedMessage signed_with(const Bytes32& commitment, const Bytes32& nonce, const Bytes& message) {
  const Bytes32 secret = scalar_named("secret");
  const Bytes32 key = sodium_point(secret, 0);
  const Bytes32 response =
      testing::sodium_multiply_add(challenge_of(commitment, key, message), secret, nonce);
  return {key, message, signature_of(commitment, response)};
}

SignedMessage honestly_signed(const Bytes& message) {
  const Bytes32 nonce = scalar_named(to_hex(message));
  return signed_with(sodium_point(nonce, 0), nonce, message);
}

// p + y, for y up to 18: a second encoding of y.
Bytes32 above_p(unsigned y) {
  Bytes32 encoding;
  encoding.fill(0xff);
  encoding.front() = static_cast<std::uint8_t>(0xed + y);
  encoding.back() = 0x7f;
  return encoding;
}

Bytes32 with_other_sign(Bytes32 encoding) {
  encoding.back() ^= 0x80;
  return encoding;
}

// The eight points of low order, and their six non-canonical encodings.
std::set<Bytes32> low_order_encodings() {
  std::vector<Bytes32> points = {above_p(0), above_p(1)};
  for (unsigned torsion = 0; torsion < 8; ++torsion) points.push_back(sodium_point({}, torsion));
  std::set<Bytes32> all;
  for (const Bytes32& point : points) all.insert({point, with_other_sign(point)});
  EXPECT_EQ(all.size(), 14U);
  return all;
}

bool openssl_accepts(const SignedMessage& one) {
  EVP_PKEY* key = EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, one.key.data(), 32);
  EVP_MD_CTX* context = EVP_MD_CTX_new();
  const bool accepts = key != nullptr &&
                       EVP_DigestVerifyInit(context, nullptr, nullptr, nullptr, key) == 1 &&
                       EVP_DigestVerify(context, one.signature.data(), one.signature.size(),
                                        one.message.data(), one.message.size()) == 1;
  EVP_MD_CTX_free(context);
  EVP_PKEY_free(key);
  return accepts;
}

// Our verdict. Fails the test if libsodium's differs, or if our two entry points disagree.
bool we_accept(const SignedMessage& one) {
  const bool ours = verifies_for(one.key, one.message, one.signature);
  EXPECT_EQ(ours, one.signature.size() == crypto_sign_BYTES &&
                      crypto_sign_verify_detached(one.signature.data(), one.message.data(),
                                                  one.message.size(), one.key.data()) == 0);
  if (const auto point = Point::parse(one.key)) {
    EXPECT_EQ(verifies(*point, one.message, one.signature), ours);
  }
  return ours;
}

void expect_refused_by_all(const SignedMessage& one) {
  EXPECT_FALSE(we_accept(one)) << to_hex(one.signature);
  EXPECT_FALSE(openssl_accepts(one)) << to_hex(one.signature);
}

TEST(Ed25519EdgeCases, HonestSignaturesVerifyAcrossTheBlocksOfTheHash) {
  for (std::size_t size = 0; size <= 200; ++size) {
    const SignedMessage one = honestly_signed(Bytes(size, 0xa5));
    EXPECT_TRUE(we_accept(one)) << size;
    EXPECT_TRUE(openssl_accepts(one)) << size;
  }
}

TEST(Ed25519EdgeCases, AMultipleOfTheOrderAddedToSIsRefused) {
  for (std::uint8_t message = 0; message < 8; ++message) {
    SignedMessage one = honestly_signed({message});
    const auto response = std::span(one.signature).last(32);
    const Bytes32 reduced = testing::sodium_reduced(response);
    for (int multiple = 1; multiple < 15; ++multiple) {
      sodium_add(response.data(), group_order.data(), 32);
      ASSERT_EQ(testing::sodium_reduced(response), reduced);
      expect_refused_by_all(one);
    }
  }
}

TEST(Ed25519EdgeCases, EveryChangedBitIsRefused) {
  const SignedMessage good = honestly_signed({1});
  for (std::size_t bit = 0; bit < 512; ++bit) {
    SignedMessage changed = good;
    changed.signature[bit / 8] ^= static_cast<std::uint8_t>(1U << (bit % 8));
    expect_refused_by_all(changed);
  }
}

TEST(Ed25519EdgeCases, ShortAndLongSignaturesAreRefused) {
  // It ends in a zero, so a verifier that fills up with zeros would accept 63 bytes.
  SignedMessage good = honestly_signed({0});
  while (good.signature.back() != 0) good = honestly_signed(Bytes(good.message.size() + 1));
  for (std::size_t size = 0; size <= 128; ++size) {
    SignedMessage resized = good;
    resized.signature.resize(size);
    if (size != 64) expect_refused_by_all(resized);
  }
  SignedMessage shifted = good;
  shifted.signature.insert(shifted.signature.begin(), 0);
  expect_refused_by_all(shifted);
  append(good.signature, good.message);  // as crypto_sign writes it
  expect_refused_by_all(good);
}

TEST(Ed25519EdgeCases, SpecialValuesOfRAndSAreRefused) {
  Bytes32 below_order = group_order;
  --below_order.front();
  std::set<Bytes32> values = low_order_encodings();
  values.insert({group_order, below_order, above_p(18), sodium_point({1}, 0)});
  SignedMessage one = honestly_signed({1});
  for (const Bytes32& commitment : values) {
    for (const Bytes32& response : values) {
      one.signature = signature_of(commitment, response);
      expect_refused_by_all(one);
    }
  }
}

TEST(Ed25519EdgeCases, ANonceOfZeroIsRefusedInEveryEncodingOfR) {
  const Bytes32 identity = {1};
  for (const Bytes32& commitment : low_order_encodings()) {
    const SignedMessage one = signed_with(commitment, {}, {1});
    EXPECT_FALSE(we_accept(one)) << to_hex(commitment);
    EXPECT_EQ(openssl_accepts(one), commitment == identity) << to_hex(commitment);
  }
}

// Where the challenge is a multiple of 8, such a key drops out of the equation: anybody can sign.
TEST(Ed25519EdgeCases, ForgeriesUnderKeysOfLowOrderAreRefused) {
  const Bytes32 nonce = scalar_named("nonce");
  const Bytes32 commitment = sodium_point(nonce, 0);
  for (const Bytes32& key : low_order_encodings()) {
    SignedMessage forged{key, {0}, signature_of(commitment, nonce)};
    while (challenge_of(commitment, key, forged.message).front() % 8 != 0) {
      forged.message.push_back(0);
    }
    EXPECT_FALSE(we_accept(forged)) << to_hex(key);
    EXPECT_FALSE(is_usable_key(key)) << to_hex(key);
    const bool is_canonical = testing::sodium_sum(key, {1}) == key;
    if (is_canonical) {
      EXPECT_TRUE(openssl_accepts(forged)) << to_hex(key);
    }
  }
}

TEST(Ed25519EdgeCases, NoKeyWithYAtOrAbovePIsUsable) {
  for (unsigned y = 0; y <= 18; ++y) {
    for (const Bytes32& key : {above_p(y), with_other_sign(above_p(y))}) {
      EXPECT_FALSE(is_usable_key(key)) << to_hex(key);
      EXPECT_FALSE(Point::parse(key).has_value()) << to_hex(key);
      EXPECT_EQ(crypto_core_ed25519_is_valid_point(key.data()), 0) << to_hex(key);
    }
  }
}

}  // namespace
}  // namespace quorate::ed25519
