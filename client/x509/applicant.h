// Who wants a certificate: as a CSR (PKCS#10, RFC 2986) says it, a certificate that is to be renewed, or
// a command line. Every error is `usage`.

#pragma once

#include <optional>

#include "proto/x509/fields.h"

namespace quorate::x509 {

struct Applicant {
  struct {
    Bytes key;
    std::vector<std::string> organizations;
    std::string common_name;
  } holder;
  std::vector<std::string> names;  // for typed_name()
  std::optional<Usages> usages;
  Scope scope;                        // of an issuing CA; else empty
  std::vector<std::string> left_out;  // printable: what it says, and the certificate will not
};

inline constexpr std::size_t csr_limit = std::size_t{16} * 1024;  // in DER

// PEM however it was saved, bare base64, or DER. Verifies its signature, and takes key, common name and SAN.
[[nodiscard]] Result<Applicant> read_csr(ByteView file);
// Takes organizations, usages and a CA's scope, too. Verifies nothing.
[[nodiscard]] Result<Applicant> applicant_of(ByteView certificate);

// Without usages it is a server where it has a host or an address. Where it has no names, a
// server's common name is its host; one that is none of its hosts is added to `left_out`.
[[nodiscard]] Result<Leaf> make_leaf(Applicant& applicant, const Validity& validity);

}  // namespace quorate::x509
