#include "crypto/base/hash_table.h"

#include <bit>

#include <sodium.h>

namespace quorate {
namespace {

ByteArray<crypto_shorthash_KEYBYTES> key_of_hash_tables{};

}  // namespace

void draw_key_of_hash_tables(Entropy& entropy) { entropy.fill(key_of_hash_tables); }

std::size_t KeyedHash::operator()(ByteView bytes) const {
  ByteArray<crypto_shorthash_BYTES> hash;
  crypto_shorthash(hash.data(), bytes.data(), bytes.size(), key_of_hash_tables.data());
  return std::bit_cast<std::uint64_t>(hash);
}

}  // namespace quorate
