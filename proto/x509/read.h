// Reads certificates and CRLs, also those that an imported CA made with other programs.

#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "proto/x509/build.h"

namespace quorate::x509 {

// In `publish` and `held`: a root's own certificate, in DER.
inline constexpr std::string_view certificate_type = "application/pkix-cert";
inline constexpr std::size_t certificate_limit = std::size_t{64} * 1024;

// What a file holds under this label of PEM, each in DER and in the file's order: whatever stands around them, and however
// an editor saved it. A file in DER is itself, if it is a document of that label. `malformed`: one is damaged.
[[nodiscard]] Result<std::vector<Bytes>> documents_in(std::string_view label, ByteView file);

// The first part of a certificate or CRL. `malformed`.
[[nodiscard]] Result<Bytes> signed_part(ByteView der);
// Whether this key signed the certificate or CRL, by whatever algorithm it names.
bool is_signed_by(ByteView der, const ssh::PublicKey& key);

// `signature_invalid`. `signature` is as for assemble().
[[nodiscard]] Status verify_signature(const ssh::PublicKey& root, ByteView to_be_signed,
                                      ByteView signature);
// That it is exactly assemble() of these bytes (`field_not_allowed`, `malformed`), with a signature of the root (`signature_invalid`).
[[nodiscard]] Status verify_document(ByteView der, ByteView to_be_signed,
                                     const ssh::PublicKey& root);

struct Certificate {
  Serial serial;
  Bytes issuer;  // subject.h
  Bytes subject;
  Validity validity;
  std::optional<ssh::PublicKey> key;  // none: one that no quorum would certify
  std::vector<Name> names;            // as read_fields() gives them: perhaps not well formed
};
// Verifies nothing. `malformed`, also for a serial that RFC 5280 forbids; `too_large`.
[[nodiscard]] Result<Certificate> read_certificate(ByteView der);

// As read_certificate(), and demands the very bytes that the terms give for its serial and times (`field_not_allowed`,
// `validity_not_allowed`) with the root's signature (`signature_invalid`). The signature alone says too little: leaves
// have it too, and the former holder of an imported key signs what he likes.
[[nodiscard]] Result<Certificate> verify_root_certificate(ByteView der, const Issuer& issuer);

}  // namespace quorate::x509
