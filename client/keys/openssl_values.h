// For this module alone: between OpenSSL's structures and our values.

#pragma once

#include <openssl/x509v3.h>

#include "proto/x509/decoded.h"
#include "proto/x509/name_constraints.h"

namespace quorate::x509 {

struct Constraints {
  Scope scope;
  std::vector<std::string> notes;  // where it differs from the extension
};
// `usage` where no scope says what the certificate's name constraints do.
Result<Constraints> constraints_of(const X509* certificate);

}  // namespace quorate::x509
