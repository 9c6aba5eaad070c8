// An X.509 serial as programs show it:
//
//   42:A5:CA  42-a5-ca  42 a5 ca                  browsers, Vault, Windows
//   serial=42A5CA  Serial Number: 42a5ca          OpenSSL, certutil, keytool
//   4367818 (0x42a5ca)  0x42a5ca                  `openssl x509 -text`
//   4367818                                       step, in decimal

#pragma once

#include <optional>
#include <string_view>

#include "proto/x509/build.h"

namespace quorate::trust {

// Without leading zeros. Digits alone have both meanings. One that would not be a serial is empty.
struct ShownSerial {
  x509::Serial as_hex = {};
  x509::Serial as_decimal = {};
};

// None if the text has no such form, or is too long for a serial in either meaning.
std::optional<ShownSerial> read_shown_serial(std::string_view text);

}  // namespace quorate::trust
