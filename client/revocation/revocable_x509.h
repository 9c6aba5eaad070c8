// How people name an X.509 certificate that is to be revoked: by its file, or by root and serial.
//
//   tls:42A5CAAD…  tls:42:a5:ca:…  tls:0x42a5…    in any of the forms below
//   X509:<root id>:42a5caad…                      as a list has it

#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "client/revocation/revocable.h"
#include "proto/statement/x509.h"
#include "proto/x509/encode_certificate_and_crl.h"

namespace quorate::trust {

struct X509Root {
  std::string name;
  statement::RootId id;
  ssh::PublicKey key;
  bool is_imported = false;
  x509::Serial own_serial = {};  // of its certificate, where a node gave it
};
using X509Roots = std::vector<X509Root>;

// The `until` of a certificate's entry.
constexpr std::uint64_t x509_entry_end(std::uint64_t valid_before) {
  return valid_before - 1 + statement::revoked_certificate_stays_s;
}

// Whether it is an SSH or X.509 certificate's serial. A list has the latter as a person.
bool names_one_certificate(const Revocable& target);

// From the certificates of one file, in DER: exactly one that a root issued, with or without its issuers, in any order. Else `usage`
// says why not.
Result<Reading> read_x509_file(const std::vector<Bytes>& certificates, const X509Roots& roots);

// None where the text has another form. `usage` where it can be no certificate of that root, or is its own;
// but see Reading::as_decimal.
Result<std::optional<Reading>> read_x509_serial(std::string_view text, const X509Roots& roots,
                                                std::uint64_t now_s);

// A serial of the size that nodes give, without its root or in decimal. Only a ledger can say which
// certificate it means.
struct LooseSerial {
  std::string root;  // empty: any
  x509::Serial serial;
};
std::optional<LooseSerial> read_loose_serial(std::string_view text, const X509Roots& roots);

// `usage`: why a root's own certificate is not revoked.
Unexpected<Error> refuse_roots_own();

// An X.509 serial as programs show it:
//
//   42:A5:CA  42-a5-ca  42 a5 ca                  browsers, Vault, Windows
//   serial=42A5CA  Serial Number: 42a5ca          OpenSSL, certutil, keytool
//   4367818 (0x42a5ca)  0x42a5ca                  `openssl x509 -text`
//   4367818                                       step, in decimal

// Without leading zeros. Digits alone have both meanings. One that would not be a serial is empty.
struct ShownSerial {
  x509::Serial as_hex = {};
  x509::Serial as_decimal = {};
};

// None if the text has no such form, or is too long for a serial in either meaning.
std::optional<ShownSerial> read_shown_serial(std::string_view text);

}  // namespace quorate::trust
