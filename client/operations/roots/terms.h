// The terms of a root of purpose x509-ca: its subject, scope and validity, which never change.

#pragma once

#include "client/keys/existing_ca.h"
#include "client/operations/base/client.h"

namespace quorate::operations {

// As people type them.
struct TermsParams {
  std::string subject;
  std::vector<std::string> scope;
  std::string validity;
  std::string crl;
  bool is_issuing = false;

  friend bool operator==(const TermsParams&, const TermsParams&) = default;
};

// The encoded terms. For any other purpose they are empty, and `params` must be empty too.
[[nodiscard]] CommandResult<Bytes> terms_of(const TermsParams& params, std::string_view purpose);
// For an import: the terms of the CA's certificate, with the scope that its parents leave. `params` may
// choose another within the certificate's own constraints, since parents can change.
[[nodiscard]] CommandResult<Bytes> terms_of(const TermsParams& params, const x509::ExistingCa& ca);

// Tells the observer the terms, if there are any, and what follows from them.
void announce_terms(const Observer& observer, ByteView terms);

}  // namespace quorate::operations
