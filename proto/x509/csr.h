// Certification requests (PKCS#10, RFC 2986) that other programs wrote.

#pragma once

#include <string>
#include <vector>

#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::x509 {

inline constexpr std::size_t csr_limit = std::size_t{16} * 1024;  // in DER

struct Csr {
  Bytes key;  // an SSH public key blob, of a key that may be certified
  DeclaredFields declared_fields;
  std::vector<std::string> attributes;  // such as challengePassword
};

// Verifies its signature. `too_large`, `malformed`, `key_not_allowed`, `signature_invalid`: the
// messages call the CSR "it".
Result<Csr> decode_csr(ByteView der);

}  // namespace quorate::x509
