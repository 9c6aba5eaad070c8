#include "client/keys/container.h"

#include <openssl/pem.h>
#include <openssl/pkcs12.h>

#include "proto/x509/decoded.h"

namespace quorate::x509 {

namespace {

using CertificateStack = STACK_OF(X509);
void free_certificate_stack(CertificateStack* all) { sk_X509_pop_free(all, X509_free); }
using OwnedCertificates = Owned<CertificateStack, free_certificate_stack>;

// Null if one is damaged.
OwnedCertificates stack_of(const std::vector<Bytes>& certificates) {
  OwnedCertificates all(sk_X509_new_null());
  for (const Bytes& der : certificates) {
    const auto one = decoded<X509, d2i_X509, X509_free>(der);
    if (!all || !one || X509_add_cert(all.get(), one.get(), X509_ADD_FLAG_UP_REF) != 1)
      return nullptr;
  }
  return all;
}

}  // namespace

Result<Bytes> pkcs7_of(const std::vector<Bytes>& certificates) {
  const ErrorQueueEmptied emptied;
  const OwnedCertificates all = stack_of(certificates);
  const Owned<PKCS7, PKCS7_free> file(
      all ? PKCS7_sign(nullptr, nullptr, all.get(), nullptr, PKCS7_PARTIAL | PKCS7_DETACHED)
          : nullptr);
  if (!file || PKCS7_set_detached(file.get(), 1) != 1)
    return fail(Code::tool_failed, "this machine's OpenSSL writes no PKCS#7");
  return encoded<i2d_PKCS7>(file.get());
}

Result<Bytes> pkcs12_of(const std::vector<Bytes>& certificates, const NewKey& key,
                        const key_file::Wiped& passphrase, const std::string& alias) {
  constexpr int iterations = 100'000;  // three times over, and Windows refuses more than 600,000
  constexpr int no_mac_yet = -1;
  const ErrorQueueEmptied emptied;
  const OwnedCertificates chain = stack_of(certificates);
  const Owned<X509, X509_free> own(chain ? sk_X509_shift(chain.get()) : nullptr);
  const Owned<BIO, BIO_free> text(
      BIO_new_mem_buf(key.pem.expose().data(), static_cast<int>(key.pem.size())));
  const Owned<EVP_PKEY, EVP_PKEY_free> secret(
      text ? PEM_read_bio_PrivateKey(text.get(), nullptr, nullptr, nullptr) : nullptr);
  const char* const words = passphrase.expose_text().data();
  const Owned<PKCS12, PKCS12_free> file(
      own && secret ? PKCS12_create(words, alias.c_str(), secret.get(), own.get(), chain.get(),
                                    NID_aes_256_cbc, NID_aes_256_cbc, iterations, no_mac_yet, 0)
                    : nullptr);
  if (!file || PKCS12_set_mac(file.get(), words, -1, nullptr, 0, iterations, EVP_sha256()) != 1)
    return fail(Code::tool_failed, "this machine's OpenSSL writes no PKCS#12");
  return encoded<i2d_PKCS12>(file.get());
}

}  // namespace quorate::x509
