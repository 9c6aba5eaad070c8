// Judges attestations as a gateway with a given policy would. Asks no node.

#pragma once

#include "client/home/trust_folder.h"
#include "client/operations/base/client.h"
#include "proto/attestation/policy.h"
#include "proto/attestation/verify.h"

namespace quorate::operations {

// Loads a gateway's policy for a client, with the files or the trust bundle that it refers to.

// --policy and --bundle.
struct PolicyFile {
  Path file;
  std::optional<Path> bundle;  // a newer one than the home holds
};

// The bundles and lists that a gateway would use: those of this home, which also takes
// `policy.bundle`. Fails if the home follows no chain, if that bundle does not continue it, or if
// the newest has expired.
CommandResult<home::TrustStore> trust_for(const PolicyFile& policy, const ClientOptions& options);

struct LoadedPolicy {
  attestation::Policy policy;
  std::optional<home::TrustStore> trust;  // where its roots are from, if it lists none
};
// Where the policy lists no roots, they are those of trust_for(). `configuration`, with file and
// line; `usage`.
CommandResult<LoadedPolicy> load_policy(const PolicyFile& policy, const ClientOptions& options);

// A key that a statement names as its holder's: `ssh:SHA256:…`, `jkt:…`, `x5t#S256:…`, or a file
// with an SSH public key or a certificate in PEM.
CommandResult<attestation::PossessedKey> read_possessed_key(const std::string& text);

// A fact that is left empty is not checked, and the decision says so.
struct VerifyAttestationParams {
  PolicyFile policy;
  std::string audience;
  std::string resource;
  std::string action;
  std::string key;  // see read_possessed_key()
  std::string nonce;
  std::vector<std::string> not_demanded;  // `bundle`, `revocation`: as in gateway.toml
  std::vector<std::string> files;
};

// One decision for each file, in their order. A denial is not an error.
CommandResult<std::vector<attestation::Decision>> verify_attestations(
    const ClientOptions& options, const VerifyAttestationParams& params);

}  // namespace quorate::operations
