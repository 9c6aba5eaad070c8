// Sends a saved request, and does with the signature what the command that saved it would have
// done.

#pragma once

#include "client/operations/certificates/x509_chain.h"
#include "client/operations/releases/release_output.h"
#include "client/operations/revocation/revoke.h"
#include "client/operations/roots/certify.h"

namespace quorate::operations {

struct CompletionParams {
  Path file;                             // of the request; "-" if it is in none
  std::optional<Path> signed_file = {};  // of a release: the file that is signed
  Credentials credentials = {};          // evidence to add; it is written into `file`
  ReleaseOptions written = {};           // its `output` applies to every kind of request
  bool is_forced = false;
  bool waits = false;  // for approvals that it lacks

  Overwrite overwrite() const { return is_forced ? Overwrite::yes : Overwrite::no; }
};

// A KRL or CRL that is stored in the home, or a trust bundle in a file of its own.
struct StoredTrust {
  Signed result;  // without an artifact
};

using Completion = std::variant<Signed, CertifyResult, StoredTrust, Revocation, PublishedChain>;
CommandResult<Completion> complete_request(Client& client, const CompletionParams& params,
                                           LoadedRequest loaded);

// The request that this home keeps under an id with these first digits. None: it keeps no such one.
CommandResult<std::optional<Path>> stored_request(const home::Home& home,
                                                  const std::string& digits);

// complete_request() for an id in the place of `params.file`. The request is the one in the home,
// or else fetched from the nodes. The result goes where the command that made it would have
// written.
CommandResult<Completion> complete_by_id(Client& client, const std::string& digits,
                                         CompletionParams params);

}  // namespace quorate::operations
