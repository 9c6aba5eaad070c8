#include "client/x509/new_key.h"

#include <openssl/pem.h>

#include "client/x509/openssl_values.h"
#include "proto/x509/key.h"

namespace quorate::x509 {

Result<NewKey> make_key() {
  const ErrorQueueEmptied emptied;
  const Owned<EVP_PKEY, EVP_PKEY_free> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  const Owned<BIO, BIO_free> text(BIO_new(BIO_s_secmem()));
  decltype(NewKey::pem) pem;
  std::size_t size = 0;
  if (!key || !text ||
      PEM_write_bio_PrivateKey(text.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1 ||
      BIO_read_ex(text.get(), pem.writable().data(), pem.writable().size(), &size) != 1)
    return fail(Code::tool_failed, "this machine's OpenSSL makes no P-256 key");
  QUORATE_TRY(ssh::PublicKey public_key, key_of(encoded<i2d_PUBKEY>(key.get())));
  return NewKey{std::move(public_key), std::move(pem), size};
}

}  // namespace quorate::x509
