// What all certificates of a root have in common, fixed for ever in its proposal: with them and the root's key, every node
// and client builds the same bytes. docs/protocol/x509.md.
//
//   blob subject ‖ blob key id ‖ u64 valid_after ‖ u64 valid_before ‖ u8 issuing ‖ scope ‖ text crl

#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "proto/ssh/ssh_key.h"
#include "proto/x509/name.h"
#include "proto/x509/validity.h"

namespace quorate::x509 {

inline constexpr std::string_view root_purpose = "x509-ca";

struct Terms {
  Bytes subject;  // subject.h
  Bytes key_id;   // empty: derived from the key. An imported root keeps its own, of up to 32 bytes
  Validity validity;     // of the root's first certificate
  bool issuing = false;  // it may sign issuing CAs, and then signs for no clients
  Scope scope;
  std::string crl;  // empty, or the http:// address where the CRL will lie

  friend bool operator==(const Terms&, const Terms&) = default;
};

// `malformed`, `too_large`, `validity_not_allowed`: each names the field.
[[nodiscard]] Status check_form(const Terms& terms);
// For terms that check_form() passed.
Bytes encode(const Terms& terms);
// Fails as check_form() does. encode(decode_terms(x)) = x.
[[nodiscard]] Result<Terms> decode_terms(ByteView bytes);

// Every field, for whoever signs the proposal: what it is called, and what it says. Printable ASCII.
std::vector<std::pair<std::string, std::string>> describe(const Terms& terms);

// A root, as far as its documents depend on it.
struct Issuer {
  ssh::PublicKey key;  // Ed25519 or RSA
  Terms terms;

  // What its certificates and CRLs name it by: that of the terms, or the derived one.
  Bytes key_id() const;

  // From an epoch record. `unknown_kind` where `terms` is empty: such a root signs nothing.
  [[nodiscard]] static Result<Issuer> of(const ssh::PublicKey& key, ByteView terms);
};

}  // namespace quorate::x509
