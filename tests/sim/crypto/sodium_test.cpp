// What stands in for libsodium in the simulator's programs gives the answers that it stands for.

#include <algorithm>
#include <cstdint>

#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <sodium.h>

#include "crypto/base/bytes.h"

namespace quorate {
namespace {

Bytes message_of(std::size_t size) {
  Bytes message(size);
  for (std::size_t i = 0; i < size; ++i) message[i] = static_cast<std::uint8_t>(i * 37 + size);
  return message;
}

template <std::size_t size>
ByteArray<size> by_openssl(const EVP_MD* kind, const Bytes& message) {
  ByteArray<size> digest{};
  EXPECT_EQ(EVP_Digest(message.data(), message.size(), digest.data(), nullptr, kind, nullptr), 1);
  return digest;
}

// Every length around the blocks' ends, each in two pieces as well.
TEST(InPlaceOfSodium, HashesAreThoseOfOpenSsl) {
  for (std::size_t size = 0; size < 400; ++size) {
    const Bytes message = message_of(size);
    const auto expected256 = by_openssl<32>(EVP_sha256(), message);
    const auto expected512 = by_openssl<64>(EVP_sha512(), message);
    ByteArray<32> short_digest{};
    ByteArray<64> long_digest{};
    crypto_hash_sha256(short_digest.data(), message.data(), message.size());
    crypto_hash_sha512(long_digest.data(), message.data(), message.size());
    ASSERT_EQ(short_digest, expected256) << size;
    ASSERT_EQ(long_digest, expected512) << size;

    const std::size_t cut = size * 5 / 7;
    crypto_hash_sha256_state short_state;
    crypto_hash_sha256_init(&short_state);
    crypto_hash_sha256_update(&short_state, message.data(), cut);
    crypto_hash_sha256_update(&short_state, message.data() + cut, size - cut);
    crypto_hash_sha256_final(&short_state, short_digest.data());
    ASSERT_EQ(short_digest, expected256) << size;
    crypto_hash_sha512_state long_state;
    crypto_hash_sha512_init(&long_state);
    crypto_hash_sha512_update(&long_state, message.data(), cut);
    crypto_hash_sha512_update(&long_state, message.data() + cut, size - cut);
    crypto_hash_sha512_final(&long_state, long_digest.data());
    ASSERT_EQ(long_digest, expected512) << size;
  }
}

}  // namespace
}  // namespace quorate
