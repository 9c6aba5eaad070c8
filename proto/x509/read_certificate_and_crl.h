// Reads certificates and CRLs, also those that an imported CA made with other programs.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proto/x509/encode_certificate_and_crl.h"
#include "proto/x509/fields.h"

namespace quorate::x509 {

// In `publish` and `held`: a root's own certificate, in DER.
inline constexpr std::string_view certificate_type = "application/pkix-cert";
inline constexpr std::size_t certificate_limit = std::size_t{64} * 1024;

// What a file holds under this label of PEM, each in DER and in the file's order: whatever stands
// around them, and however an editor saved it. A file in DER is itself, if it is a document of that
// label. `malformed`: one is damaged.
Result<std::vector<Bytes>> documents_in(std::string_view label, ByteView file);

// The first part of a certificate or CRL. `malformed`.
Result<Bytes> signed_part(ByteView der);
// Whether this key signed the certificate or CRL, by whatever algorithm it names.
bool is_signed_by(ByteView der, const ssh::PublicKey& key);

// `signature_invalid`. `signature` is as for assemble().
Status verify_signature(const ssh::PublicKey& root, ByteView to_be_signed, ByteView signature);
// That it is exactly assemble() of these bytes (`field_not_allowed`, `malformed`), with a signature
// of the root (`signature_invalid`).
Status verify_document(ByteView der, ByteView to_be_signed, const ssh::PublicKey& root);

struct Certificate {
  Serial serial;
  Bytes issuer;  // subject.h
  Bytes subject;
  Validity validity;
  std::optional<ssh::PublicKey> key;  // none: one that no quorum would certify
  std::vector<Name> names;            // as read_fields() gives them: perhaps not well formed
};
// Verifies nothing. `malformed`, also for a serial that RFC 5280 forbids; `too_large`.
Result<Certificate> read_certificate(ByteView der);

// As read_certificate(), and demands the very bytes that the terms give for its serial and times
// (`field_not_allowed`, `validity_not_allowed`) with the root's signature (`signature_invalid`).
// The signature alone says too little: leaves have it too, and the former holder of an imported key
// signs what he likes.
Result<Certificate> verify_root_certificate(ByteView der, const Issuer& issuer);

// What a certificate or a CSR says of its holder, in the terms of fields.h: for renewals, and for
// requests that other programs wrote. A leaf that says the same is
//
//   Leaf{{key, fields.subject}, fields.names, validity, fields.usages.value_or(Usages::both)}
//
// if `fields.lost` is empty. The values are as they stand there, so check_form() may still refuse
// them.

struct DeclaredFields {
  Attributes subject;       // in its order, in UTF-8 whatever the types of its strings were
  std::vector<Name> names;  // each once; hosts, also those of mailboxes, in lower case
  // None without an extendedKeyUsage, which verifiers read as every usage, and where that names
  // neither a TLS server nor a client: then `lost` has what it names.
  std::optional<Usages> usages;
  bool is_ca = false;
  // What peers may know the holder by or use it for, and no Leaf can say. Printable ASCII:
  // `businessCategory=Bank`, `a name of the type directoryName`, `the usage codeSigning`.
  std::vector<std::string> lost;
  // The short names of the extensions that no leaf of ours has, such as `certificatePolicies`.
  std::vector<std::string> other_extensions;
};

// Of one certificate or one PKCS#10 request, in DER. Verifies nothing. `too_large` above 64 KiB;
// `malformed`, also where an extension that matters here is damaged or appears twice.
Result<DeclaredFields> read_fields(ByteView der);

}  // namespace quorate::x509
