// Parses the ways in which a user names an X.509 certificate to revoke: by its file, or by root and
// serial. Tools print serials in many formats, both hex and decimal, and a misread serial would
// leave the certificate valid.
//
//   tls:42A5CAAD…  tls:42:a5:ca:…  tls:0x42a5…    a root, and any form listed at `ShownSerial`
//   X509:<root id>:42a5caad…                      the value of a list entry

#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "client/revocation/revocable.h"
#include "proto/statement/x509.h"
#include "proto/x509/encode_certificate_and_crl.h"

namespace quorate::revocation {

struct X509Root {
  std::string name;
  statement::RootId id;
  ssh::PublicKey key;
  bool is_imported = false;
  x509::Serial own_serial = {};  // the serial of the root's certificate, if a node supplied it
};
using X509Roots = std::vector<X509Root>;

// Returns the `until` of an X.509 certificate's entry. The entry outlasts the certificate, so that
// it appears on a CRL issued after the expiry (RFC 5280 section 3.3).
constexpr std::uint64_t x509_entry_end(std::uint64_t valid_before) {
  return valid_before - 1 + statement::revoked_certificate_stays_s;
}

// Returns true if `target` is the serial of an SSH or X.509 certificate. The type alone does not
// tell, because a list stores X.509 serials with the type `person`.
bool names_one_certificate(const Revocable& target);

// Picks the certificate to revoke from the DER certificates of one file. The file must have exactly
// one certificate that one of `roots` issued, and may also have its issuers, in any order. Fails
// with `usage` otherwise, or with the parser's error if a certificate is malformed.
Result<Reading> read_x509_file(const std::vector<Bytes>& certificates, const X509Roots& roots);

// Parses ROOT:SERIAL. Returns nullopt if `text` does not name one of `roots`. Fails with `usage` if
// the serial cannot be one of that root's, or is that of the root's own certificate. A serial that
// is plausible only as a decimal number is returned with `Reading::doubt` and `Reading::as_decimal`
// set.
Result<std::optional<Reading>> read_x509_serial(std::string_view text, const X509Roots& roots,
                                                std::uint64_t now_s);

// A serial of the size that nodes assign, typed without its root or in decimal. Only the ledgers
// can tell which certificate it means.
struct LooseSerial {
  std::string root;  // empty if the user named no root
  x509::Serial serial;
};
std::optional<LooseSerial> read_loose_serial(std::string_view text, const X509Roots& roots);

// Returns the `usage` error that explains why a root's own certificate cannot be revoked.
Unexpected<Error> refuse_roots_own();

// An X.509 serial in one of the formats that other programs print:
//
//   42:A5:CA  42-a5-ca  42 a5 ca                  browsers, Vault, Windows
//   serial=42A5CA  Serial Number: 42a5ca          OpenSSL, certutil, keytool
//   4367818 (0x42a5ca)  0x42a5ca                  `openssl x509 -text`
//   4367818                                       step, in decimal
//
// Plain decimal digits can be read in either base, so both values are given, without leading zeros.
// A field is empty if the text is not a serial in that base.
struct ShownSerial {
  x509::Serial as_hex = {};
  x509::Serial as_decimal = {};
};

// Returns nullopt if `text` has none of these formats, or is too long for a serial in both bases.
std::optional<ShownSerial> read_shown_serial(std::string_view text);

}  // namespace quorate::revocation
