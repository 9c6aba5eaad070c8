// Judges attestations as a gateway with a given policy would. Asks no node.

#pragma once

#include "client/operations/attest/access_policy.h"

namespace quorate::operations {

// A fact that is left empty is not checked, and the decision says so.
struct VerifyAttestationParams {
  PolicyFile policy;
  std::string audience;
  std::string resource;
  std::string action;
  std::string key;  // see read_held_key()
  std::string nonce;
  std::vector<std::string> not_demanded;  // `bundle`, `revocation`: as in gateway.toml
  std::vector<std::string> files;
};

// One decision for each file, in their order. A denial is not an error.
[[nodiscard]] CommandResult<std::vector<attestation::Decision>> verify_attestations(
    const ClientOptions& options, const VerifyAttestationParams& params);

}  // namespace quorate::operations
