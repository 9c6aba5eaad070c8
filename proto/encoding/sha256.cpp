#include "proto/encoding/sha256.h"

// EVP allocates and looks a provider up for each hash, which takes longer than hashing a hundred
// bytes.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>

#include "crypto/base/invariant.h"

namespace quorate::encoding {

ByteArray<32> sha256(std::initializer_list<ByteView> parts) { return sha256({}, parts); }

ByteArray<32> sha256(std::initializer_list<ByteView> start, std::initializer_list<ByteView> parts) {
  SHA256_CTX hash;
  bool is_well = SHA256_Init(&hash) == 1;
  for (const std::initializer_list<ByteView>& group : {start, parts}) {
    for (const ByteView part : group)
      is_well = is_well && SHA256_Update(&hash, part.data(), part.size()) == 1;
  }
  ByteArray<32> digest;
  QUORATE_INVARIANT(is_well && SHA256_Final(digest.data(), &hash) == 1);
  return digest;
}

}  // namespace quorate::encoding
