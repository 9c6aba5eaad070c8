// Issues X.509 certificates: for a TLS server, a TLS client, or an issuing CA.
//
// Of a CSR's subject only the common name is taken, since tools fill in the rest unasked. A server
// without a host gets it as its host; one that is none of its hosts is left out. With both usages,
// a refused common name is left out in a second request (not with --save or --token). CA:TRUE,
// other usages and other types of name are refused unless --issuing, --usage or --name replaces
// them.

#pragma once

#include "client/keys/applicant.h"
#include "client/keys/certificate_files.h"
#include "client/keys/passphrase.h"
#include "client/operations/signing/job.h"

namespace quorate::operations {

struct X509Params {
  RequestParams request;
  std::string validity;  // as x509_validity() reads it
};

struct NewKeyParams {
  std::string type = {};  // as x509::make_key() reads it
  // Called once, for PKCS#12 alone, before anything is signed.
  std::function<CommandResult<keys::Wiped>()> passphrase = {};
  bool is_quiet = false;  // do not tell the observer where the key is
};

// Writes the certificate to `target`, in the format of its ending; with `request.save` that is the
// request's file. An applicant with a scope is an issuing CA. For one without a key, a key is made.
// It goes into a PKCS#12 file, and beside any other target as NAME.key.
CommandResult<SigningResult> issue_x509(Client& client, const X509Params& params,
                                        x509::Applicant applicant, const Path& target,
                                        const NewKeyParams& new_key = {});

// Writes a holder's certificate in the format that the file's ending promises, and explains
// refusals.

enum class X509Format { pem, der, pkcs7, pkcs12 };
// PEM unless the ending promises another. Fails with `usage` if it promises one that is not
// written.
CommandResult<X509Format> x509_format_of(const Path& target);
// The same where the private key is not at hand, which rules PKCS#12 out.
CommandResult<X509Format> x509_format_without_key(const Path& target);

// With the chain, where the format has room for it. Not for PKCS#12.
CommandResult<Signed> write_x509(Client& client, Signed result, Overwrite overwrite);

// Adds the flag of `x509-cert` that asks for less, where the nodes have refused a part of this
// leaf.
CommandError with_x509_advice(CommandError error, const statement::Statement& statement);

}  // namespace quorate::operations
