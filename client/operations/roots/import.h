// Turns a key that is already in use into a root. The key file is destroyed last, if at all, so the
// same call can be repeated after any interruption. Call protect_secrets() first.

#pragma once

#include "client/operations/roots/dealing.h"
#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

// The CA that an import takes over.
struct OldCaParams {
  std::optional<Path> certificate;
  std::string crl;  // a file, or `none`
  std::string leaves_end;
  Credentials credentials;  // for requesting the revocation list
  std::string list_root;
};

struct ImportParams : DealingParams {
  OldCaParams old_ca;
  keys::Source source;        // without a file if an offline dealer has the key
  bool destroys_key = false;  // with neither of these two, the observer is asked
  bool keeps_key = false;
  bool skips_refresh = false;
};

struct ImportResult {
  DealingOutcome outcome;
  bool is_key_destroyed = false;
};

CommandResult<ImportResult> import_root(Client& client, const ImportParams& params);

}  // namespace quorate::operations
