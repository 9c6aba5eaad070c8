// Has independent roots vouch for one access statement, until a gateway's policy is met.

#pragma once

#include "client/operations/attest/verify_attestations.h"
#include "client/operations/base/client.h"
#include "client/operations/signing/request_signature.h"
#include "client/rpc/attest/gather.h"

namespace quorate::operations {

// Empty texts are left out of the statement, or filled in from the nodes' profile and the
// requester's key.
struct AttestParams {
  PolicyFile policy;
  std::vector<std::string> audience;
  std::string resource;
  std::string action;
  std::string person;
  std::string provider;
  std::string provider_subject;
  std::string key;  // see read_possessed_key()
  std::string nonce;
  std::string lifetime;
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
// Asks no quorum to sign. The people whose keys are here add their signatures to a `begun`
// statement.
CommandResult<AttestationDraft> draft_attestation(const ClientOptions& options,
                                                  const attestation::Policy& policy,
                                                  const AttestParams& params);

// Asks all roots at once. Fails as shortfall_of() says if the policy's rule is not met.
CommandResult<attest::Gathered> gather_attestation(const ClientOptions& options,
                                                   const Observer& observer,
                                                   const attestation::Policy& policy,
                                                   const AttestParams& params);

// Has all roots that make the offer vouch for the home's person and key, which it adds to `params`.
CommandResult<attest::Gathered> attest_by_offer(const Client& client, const attest::Found& found,
                                                const attest::Offer& offer, attest::Params params);

// What became of each root in an attestation, and how to go on if too few vouched.
//
// A quorum's profile may demand an approval. What each root is asked follows from the statement
// alone, so approvals that are added to a kept request count when that statement is sent again.

// `vouched (alpha, bravo)`, `refused: requester_not_allowed: …`
std::string format_outcome(const attest::RootOutcome& root);
// The names of the roots that vouched: `eu, us`.
std::string format_vouchers(const attest::Gathered& gathered);

// The error for an attestation that does not meet the rule. If a root waits for approvals, the code
// is `pending`, and the requests and the attestation so far are kept in `requests/` of the home.
CommandResult<CommandError> shortfall_of(const home::Home& home, const attest::Gathered& gathered,
                                         const Path& policy_file);

}  // namespace quorate::operations
