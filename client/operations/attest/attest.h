// Has independent roots vouch for one access statement, until a gateway's policy is met.

#pragma once

#include "client/operations/attest/access_policy.h"
#include "client/operations/signing/request_signature.h"
#include "client/rpc/attest/gather.h"

namespace quorate::operations {

// Empty texts are left out of the statement, or filled in from the nodes' profile and the requester's key.
struct AttestParams {
  PolicyFile policy;
  std::vector<std::string> audience;
  std::string resource;
  std::string action;
  std::string person;
  std::string provider;
  std::string provider_subject;
  std::string key;  // see read_held_key()
  std::string nonce;
  std::string life;
  std::string profile;
  std::vector<std::string> quorums;   // homes of other quorums: HOME or NAME=HOME
  std::vector<std::string> vouchers;  // keys of people who are roots of the policy
  Credentials credentials;
  std::optional<Path> begun;  // a saved statement to go on with, instead of writing a new one
};

struct AttestationDraft {
  attestation::Envelope envelope;
  std::vector<std::string> vouched = {};  // people whose signatures were just added
};
// Asks no quorum to sign. The people whose keys are here add their signatures to a `begun` statement.
[[nodiscard]] CommandResult<AttestationDraft> draft_attestation(const ClientOptions& options,
                                                                const attestation::Policy& policy,
                                                                const AttestParams& params);

// Asks all roots at once. Fails as shortfall_of() says if the policy's rule is not met.
[[nodiscard]] CommandResult<attest::Gathered> gather_attestation(const ClientOptions& options,
                                                                 const Observer& observer,
                                                                 const attestation::Policy& policy,
                                                                 const AttestParams& params);

}  // namespace quorate::operations
