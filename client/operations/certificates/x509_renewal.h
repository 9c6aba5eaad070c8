// Replaces the holder's certificate in a file by a new one with the same key, subject, names and
// usages, or fails and leaves the file.
//
// The key stays, so one rename does it: wherever the process dies, key and certificate match.
// FILE.then-due exists from before that rename until the command `then` has succeeded; while it
// exists, each run tries that command again.
//
// The first certificate in the file is renewed, or the only leaf if the first is a CA's. One
// without extendedKeyUsage becomes a server's and a client's. A host in the common name alone is
// added as a subjectAltName. Hints about the old CA are left out; anything else that nodes don't
// sign needs --drop. After a life of ten years there is no week of grace.

#pragma once

#include "client/keys/applicant.h"
#include "client/operations/certificates/x509_certificate.h"

namespace quorate::operations {

struct RenewalParams {
  Path file;
  std::string before = {};  // a period before the end; empty: when a third of its life is left
  std::string then = {};    // a shell command; its output goes to standard error
  x509::Changes changes = {};
};

struct Renewal {
  Path file;
  std::uint64_t valid_before;  // of the certificate that was found
  std::uint64_t due_s;
  std::optional<Signed> renewed = {};  // none if it was not due
  bool has_run_then = false;
};
using RenewalResult = std::variant<Renewal, SavedRequest>;

// Asks no node while nothing is due. Refuses to renew a certificate that is revoked. If
// `params.request.root` is empty, the root is the one that signed the old certificate, or its
// agreed successor; if that can't sign, the old root is asked. A root that is named must be one of
// those two, and the successor's time need not have come.
CommandResult<RenewalResult> renew_x509(Client& client, const X509Params& params,
                                        const RenewalParams& renewal);

}  // namespace quorate::operations
