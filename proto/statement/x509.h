// Kinds 8, 9, 20 to 22 and 30 to 33, which a root of purpose `x509-ca` signs:
// docs/protocol/x509.md. What takes a Statement here takes one that parse() made.

#pragma once

#include <optional>

#include "proto/statement/revocation_list.h"
#include "proto/statement/statement.h"
#include "proto/x509/encode_certificate_and_crl.h"

namespace quorate::statement {

constexpr bool is_about_parent(Kind kind) {
  return kind == Kind::x509_request || kind == Kind::x509_chain;
}
constexpr bool is_x509(Kind kind) {
  kind = plain_kind(kind);
  return kind == Kind::x509 || is_crl(kind) || kind == Kind::x509_root ||
         kind == Kind::issuing_ca || is_about_parent(kind);
}

// What a root says of itself, in X.509 or OpenPGP: administrators decide it, and no profile.
constexpr bool is_root_certificate(Kind kind) {
  return kind == Kind::x509_root || kind == Kind::openpgp_certificate || is_about_parent(kind);
}

// The kind in which to ask for it: 8 or 21, which older nodes know, whenever that can say it.
Kind kind_for(const x509::Leaf& leaf);
Kind kind_for(const x509::IssuingCa& ca);

// Of leaves and issuing CAs; else null.
const x509::Holder* holder_of(const Statement& statement);
// For people: `db.corp.example, 10.1.2.3`, `alice`, `Issuing 1 (CA of k8s.corp.example)`. Printable
// ASCII; empty for other kinds.
std::string certified_names(const Statement& statement);
// Of a certificate, SSH's or X.509's; else none.
std::optional<x509::Validity> validity_of(const Statement& statement);

// Part of check_fields(): what can be said without the root's terms.
Status check_x509_fields(const Statement& statement);

// Of a leaf, an issuing CA or the root's own certificate. Fails as check_fields() and
// x509::to_be_signed() do.
Result<Bytes> certificate_to_be_signed(const Statement& statement, const x509::Issuer& issuer);

// Kinds 9 and 22, with the payload of the list that it names. Fails with
//   field_not_allowed  it names another list, the list was overdue when the statement began, or it
//                      is of kind 9 and the list needs kind 22
//   batch_missing
Result<Bytes> crl_to_be_signed(const Statement& statement, const x509::Issuer& issuer,
                               ByteView list_payload, const Batches& batches = {});
// 22 if the list has the clock's mark or a batch of this root, which older nodes would pass over.
// Else 9.
Kind crl_kind(const RootId& root_id, const RevocationContents& list);
// In DER: 200,000 serials of 20 bytes.
inline constexpr std::size_t largest_crl = std::size_t{10} * 1024 * 1024;
// `field_not_allowed`: a CRL of this list would be stale at once.
Status check_fresh(const RevocationContents& list, std::uint64_t now_s);
// What the one CRL of this root and list says. Fails with `batch_missing`.
Result<x509::CrlFields> crl_of(const RootId& root_id, const RevocationContents& list,
                               const Batches& batches);

// On a revocation list a certificate is an entry of type `person`, which releases that know no
// X.509 pass on:
// `X509:<root id>:<serial>`, both in hex.
struct RevokedCertificate {
  RootId root_id;
  x509::Serial serial;
};
inline constexpr std::string_view revoked_certificate_prefix = "X509:";
// After its notAfter: it stands on a CRL that was issued after its end (RFC 5280 section 3.3).
inline constexpr std::uint64_t revoked_certificate_stays_s = 8 * x509::day_s;

std::string entry_value(const RevokedCertificate& certificate);
// Of the certificate that this request asks for.
std::string entry_value(const RootId& root_id, const RequestId& request);
// None for other entries: what has not exactly this form is somebody's name.
std::optional<RevokedCertificate> certificate_in(const RevocationEntry& entry);

}  // namespace quorate::statement
