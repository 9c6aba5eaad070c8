// Loads a gateway's policy for a client, with the files or the trust bundle that it refers to.

#pragma once

#include "client/home/held_trust.h"
#include "client/operations/base/client.h"
#include "proto/attestation/policy.h"
#include "proto/attestation/verify.h"

namespace quorate::operations {

// --policy and --bundle.
struct PolicyFile {
  Path file;
  std::optional<Path> bundle;  // a newer one than the home holds
};

// The bundles and lists that a gateway would use: those of this home, which also takes `policy.bundle`.
// Fails if the home follows no chain, if that bundle does not continue it, or if the newest has expired.
[[nodiscard]] CommandResult<home::HeldTrust> trust_for(const PolicyFile& policy,
                                                       const ClientOptions& options);

struct LoadedPolicy {
  attestation::Policy policy;
  std::optional<home::HeldTrust> trust;  // where its roots are from, if it lists none
};
// Where the policy lists no roots, they are those of trust_for(). `configuration`, with file and
// line; `usage`.
[[nodiscard]] CommandResult<LoadedPolicy> load_policy(const PolicyFile& policy,
                                                      const ClientOptions& options);

// A key that a statement names as its holder's: `ssh:SHA256:…`, `jkt:…`, `x5t#S256:…`, or a file
// with an SSH public key or a certificate in PEM.
[[nodiscard]] CommandResult<attestation::HeldKey> read_held_key(const std::string& text);

}  // namespace quorate::operations
