#include "crypto/rsa/padding.h"

#include <openssl/evp.h>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"

namespace quorate::rsa {

namespace {

struct DigestInfo {
  const EVP_MD* function;
  std::string_view prefix;  // RFC 8017, section 9.2, note 1
};

DigestInfo info_of(Digest digest) {
  switch (digest) {
    case Digest::sha256: return {EVP_sha256(), "3031300d060960864801650304020105000420"};
    case Digest::sha384: return {EVP_sha384(), "3041300d060960864801650304020205000430"};
    case Digest::sha512: return {EVP_sha512(), "3051300d060960864801650304020305000440"};
  }
  QUORATE_INVARIANT(false);
}

}  // namespace

Bytes digest_of(Digest digest, std::initializer_list<ByteView> parts) {
  const EVP_MD* function = info_of(digest).function;
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> state(EVP_MD_CTX_new());
  QUORATE_INVARIANT(state && EVP_DigestInit(state.get(), function) == 1);
  for (const ByteView part : parts)
    QUORATE_INVARIANT(EVP_DigestUpdate(state.get(), part.data(), part.size()) == 1);
  Bytes out(static_cast<std::size_t>(EVP_MD_get_size(function)));
  QUORATE_INVARIANT(EVP_DigestFinal(state.get(), out.data(), nullptr) == 1);
  return out;
}

Padded Padded::pkcs1(const Sharing& sharing, ByteView message, Digest digest) {
  Bytes info = *from_hex(info_of(digest).prefix);
  append(info, digest_of(digest, {message}));
  QUORATE_INVARIANT(sharing.modulus.size() >= info.size() + 11);
  Bytes encoded(sharing.modulus.size() - info.size(), 0xff);
  encoded[0] = 0;
  encoded[1] = 1;
  encoded.back() = 0;
  append(encoded, info);
  return Padded(encoded);
}

Padded Padded::pss(const Sharing& sharing, ByteView message, Digest digest,
                   const ByteArray<32>& request_id) {
  const Bytes hashed = digest_of(digest, {message});
  QUORATE_INVARIANT(sharing.modulus.size() >= 2 * hashed.size() + 2);
  Bytes salt =
      digest_of(Digest::sha512, {bytes_of("quorate/pss-salt/v1"), ByteArray<1>{}, request_id});
  salt.resize(hashed.size());
  const Bytes seed = digest_of(digest, {ByteArray<8>{}, hashed, salt});

  Bytes encoded(sharing.modulus.size() - 2 * hashed.size() - 1);
  encoded.back() = 1;
  append(encoded, salt);
  Bytes mask;
  for (std::int64_t counter = 0; mask.size() < encoded.size(); ++counter)
    append(mask, digest_of(digest, {seed, Integer(counter).bytes(4)}));
  for (std::size_t i = 0; i < encoded.size(); ++i) encoded[i] ^= mask[i];
  encoded[0] &= 0x7f;  // EM has one bit less than N, whose length is a multiple of 8
  append(encoded, seed);
  encoded.push_back(0xbc);
  return Padded(encoded);
}

}  // namespace quorate::rsa
