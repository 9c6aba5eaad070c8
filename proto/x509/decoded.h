// Between DER and OpenSSL's objects. For modules that link OpenSSL.

#pragma once

#include <openssl/x509.h>

#include "crypto/base/bytes.h"
#include "crypto/base/owned.h"
#include "proto/ssh/openssl_errors.h"
#include "proto/ssh/ssh_key.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::x509 {

// Null unless the bytes are exactly one such value.
template <typename T, auto d2i, auto release>
Owned<T, release> decoded(ByteView der) {
  if (der.empty()) return nullptr;
  const ErrorQueueEmptied errors;
  const std::uint8_t* at = der.data();
  Owned<T, release> object(d2i(nullptr, &at, static_cast<long>(der.size())));
  if (at != der.data() + der.size()) object.reset();
  return object;
}

template <auto i2d, typename T>
Bytes encoded(const T* object) {
  const int size = i2d(object, nullptr);
  if (size <= 0) return {};
  Bytes out(static_cast<std::size_t>(size));
  std::uint8_t* at = out.data();
  i2d(object, &at);
  return out;
}

inline Bytes content_of(const ASN1_STRING* string) {
  const std::uint8_t* const data = ASN1_STRING_get0_data(string);
  return {data, data + ASN1_STRING_length(string)};
}

// `CN`, `keyUsage`, or its numbers.
std::string object_name(const ASN1_OBJECT* object);
// `key_not_allowed`, with the key's type and size, where no quorum would certify it.
Result<ssh::PublicKey> key_in(const X509_PUBKEY* key);
// As read_fields(), of a CSR that is decoded already.
Result<DeclaredFields> fields_of(X509_REQ* csr);

}  // namespace quorate::x509
