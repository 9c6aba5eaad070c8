// `Describer` builds the response to `Describe`: the node's keys, roots, policy digests and health.
// How much it discloses depends on the caller. Guests get only what a login needs. Group members
// and operator keys are shown only to operators, auditors and the node itself.

#pragma once

#include "node/core/cards.h"
#include "node/core/health.h"
#include "node/core/pending_requests.h"

namespace quorate::node {

class Describer {
 public:
  Describer(const Parts& parts, const Clients& clients, ledger::Ledger& ledger,
            const Journal& journal, revocation::TrustStore& trust_store, Ceremonies& ceremonies,
            const PolicyInForce& in_force, const Roots& roots, const Cards& cards,
            PendingRequests& pending, HealthCheck& health)
      : parts_(parts),
        clients_(clients),
        ledger_(ledger),
        journal_(journal),
        trust_store_(trust_store),
        ceremonies_(ceremonies),
        in_force_(in_force),
        roots_(roots),
        cards_(cards),
        pending_(pending),
        health_(health) {}

  Result<Description> answer(const ed25519::Point& client, const Describe& call, const Now& now);
  // Returns the part of the description that needs no database. The caller must ensure that
  // `client` is not a guest, because this method gives an unknown key the same view as the node
  // itself.
  Description describe_from_memory(const ed25519::Point& client, const Describe& call,
                                   const Now& now) const;

 private:
  Description describe_to_guest(const Describe& call, const Now& now) const;
  wire::Details details_for(const ed25519::Point& client, const Describe& call) const;
  std::vector<wire::Successor> successors() const;
  Status add_certificates(RootLine& line, const Root& root, std::uint64_t now_s);

  const Parts& parts_;
  const Clients& clients_;
  ledger::Ledger& ledger_;
  const Journal& journal_;
  revocation::TrustStore& trust_store_;
  Ceremonies& ceremonies_;
  const PolicyInForce& in_force_;
  const Roots& roots_;
  const Cards& cards_;
  PendingRequests& pending_;
  HealthCheck& health_;
  const policy::Policy& policy_ = in_force_.policy();
};

}  // namespace quorate::node
