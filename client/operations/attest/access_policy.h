// Attestation policies as commands take them: a gateway's file, with what it names beside it.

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

// The trust bundles and revocation lists that a gateway would go by: those that this home follows,
// and --bundle, which is taken as `quorate trust update --from` takes one. Fails, with the next
// step, where the home follows none; where --bundle is no link of its chain; where the newest has
// expired.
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
