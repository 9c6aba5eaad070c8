// Certificates and CRLs (RFC 5280), to the byte: docs/protocol/x509.md. Written here and not by
// OpenSSL, because nodes with different releases of it must arrive at the same bytes.
//
//   Bytes der = assemble(to_be_signed(...), issuer.key, signature);
//   std::string file = pem(certificate_label, der);

#pragma once

#include <vector>

#include "proto/x509/fields.h"

namespace quorate::x509 {

// Big-endian without leading zeros; zero is one byte. Ours have 16 bytes, an imported CA's 1 to 20.
using Serial = Bytes;
inline constexpr std::size_t serial_limit = 20;

Serial derived_serial(const ByteArray<32>& root_id, const ByteArray<32>& request_id);

// For fields that check_form() passed. They fail where the terms forbid it:
//   key_not_allowed    as certifiable_key()
//   field_not_allowed  the root's own subject; a client under a root with `issuing`, a CA that
//                      `issuing` forbids
//   name_not_allowed   outside the root's scope: a name, the subject's mail address, or a common
//                      name that verifiers take for a host. So under a scope, a client called
//                      `alice.smith` needs a host among its names
Result<Bytes> to_be_signed(const Leaf& leaf, const Issuer& issuer, ByteView serial);
Result<Bytes> to_be_signed(const IssuingCa& ca, const Issuer& issuer, ByteView serial);
Bytes to_be_signed(const RootCertificate& root, const Issuer& issuer, ByteView serial);
// A CertificationRequestInfo (RFC 2986) that asks a parent for what the root's own certificate
// says.
Bytes request_to_be_signed(const Issuer& issuer);

struct CrlFields {
  std::vector<Serial> serials;  // in any order, each once
  std::uint64_t this_update;
  std::uint64_t next_update;
  Bytes number;  // big-endian
};
Bytes to_be_signed(CrlFields crl, const Issuer& issuer);

// A certificate, CRL or CSR in DER. `signature`: Ed25519's 64 bytes, or as many as the RSA modulus
// has.
Bytes assemble(ByteView to_be_signed, const ssh::PublicKey& root, ByteView signature);

inline constexpr std::string_view certificate_label = "CERTIFICATE";
inline constexpr std::string_view crl_label = "X509 CRL";
inline constexpr std::string_view csr_pem_label = "CERTIFICATE REQUEST";
// RFC 7468's strict form.
std::string pem(std::string_view label, ByteView der);

}  // namespace quorate::x509
