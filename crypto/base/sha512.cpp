#include "crypto/base/sha512.h"

// Use OpenSSL's deprecated low-level API, because EVP allocates and looks up a provider per hash.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>

#include "crypto/base/invariant.h"

namespace quorate {

ByteArray<64> public_sha512(std::initializer_list<ByteView> parts, ByteView start) {
  SHA512_CTX state;
  QUORATE_INVARIANT(SHA512_Init(&state) == 1 &&
                    SHA512_Update(&state, start.data(), start.size()) == 1);
  for (const ByteView part : parts)
    QUORATE_INVARIANT(SHA512_Update(&state, part.data(), part.size()) == 1);
  ByteArray<64> digest;
  QUORATE_INVARIANT(SHA512_Final(digest.data(), &state) == 1);
  return digest;
}

}  // namespace quorate
