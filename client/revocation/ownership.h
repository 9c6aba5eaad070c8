// Decides whether a certificate really belongs to a revoked person, given that some ledger says so.
// One ledger is no proof: a malicious node can record anything, and its operator can assign any key
// to any name. Proof takes a threshold of ledgers, or the requester's own signature.
//
// The first case that applies decides. t is the threshold of the epoch that `Coverage::deciding()`
// returns, normally the certificate's own.
//
// - Proven: t ledgers name the person. Alternatively, a requester's signature verifies, no ledger
//   names somebody else without having the same signer, and the signing key or ACME account is
//   itself revoked or was at some time assigned to the person by t policies. The certificate is
//   revoked.
// - Refuted: in every ledger that names the person, the signature is invalid or is somebody else's,
//   as when t policies assign its key to another person. The certificate stays valid, and a warning
//   names the node.
// - Uncontested: no ledger names anybody else. The certificate is revoked, but the caller accepts
//   at most 100 on the claim of a single ledger, and reports the rest as in doubt.
// - Contested: any other case. The certificate stays valid and is reported as in doubt.

#pragma once

#include "client/revocation/persons.h"

namespace quorate::revocation {

// A requester's SSHSIG, or the evidence of an ACME order, as read from a ledger and not yet
// verified.
struct Signature {
  std::string signer;  // the `requester::Credential::id` of `evidence`
  Bytes evidence;

  // Returns true if `evidence` is valid for `statement`. This says nothing about who owns the key.
  bool verifies(ByteView statement) const;
};

// What one approval in one ledger says about the requester.
struct Claim {
  // Whom the approval names: a revoked person, somebody else, or nobody who can still be
  // identified.
  enum class Names { revoked, other, erased };
  const PeopleSource* by;
  std::uint64_t epoch;
  Names names;
  std::string person = {};
  std::vector<Signature> signatures = {};  // those that have not been erased
  bool has_token = false;
};

struct ClaimedCertificate {
  statement::RootId root_id;
  std::vector<const Claim*> claims;
  ByteView statement;  // empty if every ledger has erased it
};

enum class Ownership {
  proven,
  refuted,      // every ledger that names the person has invalid or somebody else's evidence
  uncontested,  // no proof, and no ledger names anybody else
  contested,
};

// Applies the rules at the top of this file. `revoked` holds the revoked people's names and
// credentials. At least one claim must be `Claim::Names::revoked`.
Ownership resolve_ownership(const ClaimedCertificate& certificate,
                            const std::set<std::string>& revoked, const Coverage& coverage,
                            const PeopleSources& sources);

}  // namespace quorate::revocation
