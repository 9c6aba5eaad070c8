// Issues X.509 certificates: for a TLS server, a TLS client, or an issuing CA.

#pragma once

#include "client/operations/signing/job.h"
#include "client/x509/applicant.h"

namespace quorate::operations {

struct X509Params {
  RequestParams request;
  std::string validity;  // as x509_validity() reads it
};

// Writes the certificate to `target`; with `request.save` that is the request's file. An applicant with a scope is an
// issuing CA. For one without a key, a P-256 key is made and written beside the target, as NAME.key.
[[nodiscard]] CommandResult<SigningResult> issue_x509(Client& client, const X509Params& params,
                                                      x509::Applicant applicant,
                                                      const Path& target);

// The statement for such a certificate. Fails with `usage` if the root's terms forbid it. Without
// `params.validity`, the certificate lasts as long as `like` did.
[[nodiscard]] CommandResult<statement::Statement> x509_statement(
    Client& client, const ceremony::EpochRecord& record, const X509Params& params,
    x509::Applicant applicant, const x509::Validity& like = {});

}  // namespace quorate::operations
