// Whether a certificate belongs to a person who is revoked, given that some ledger says so. A node
// can write what it likes, and its operator can give any key any name. So it takes a threshold of
// ledgers, or the requester's own signature and a threshold of policies.
//
// The first case that fits decides. t is the threshold of the certificate's epoch.
//
// - t ledgers name the person. Or a signature verifies, no ledger has somebody else's instead, and its
//   key or ACME account is revoked, or t policies give or gave it to the person. It is revoked.
// - Wherever the person is named, the signature is false, or t policies give its key to somebody
//   else. It stays valid, and a warning names the node.
// - No ledger names anybody else. It is revoked, but at most 100 on the word of a single ledger.
// - Anything else, and those beyond the 100, is in doubt: it is shown, and stays valid.

#pragma once

#include "client/revocation/persons.h"

namespace quorate::trust {

// A requester's SSHSIG, or the evidence of an ACME order.
struct Signature {
  std::string signer;  // requester::Credential::id
  Bytes evidence;

  bool verifies(ByteView statement) const;
};

// What one approval in one ledger says about who asked.
struct Claim {
  enum class Names { revoked, other, erased };
  const Witness* by;
  std::uint64_t epoch;
  Names names;
  std::string person = {};
  std::vector<Signature> signatures = {};  // as far as they were kept
  bool has_token = false;
};

struct ClaimedCertificate {
  statement::RootId root_id;
  std::vector<const Claim*> claims;
  ByteView statement;  // empty if no ledger kept it
};

enum class Ownership {
  proven,
  refuted,      // each ledger that names the person has false evidence, or another person's
  uncontested,  // no proof, and no ledger names anybody else
  contested,
};

Ownership judge_ownership(const ClaimedCertificate& certificate,
                          const std::set<std::string>& revoked, const Coverage& coverage,
                          const Witnesses& witnesses);

}  // namespace quorate::trust
