// Nodes rely on clients to carry shared documents between them: revocation lists and their batches,
// trust bundles, signed changes, root certificates and node cards. `Publishing` handles the calls
// that deliver and fetch these.
//
// Delivering needs no client role, because the component that stores a document verifies the
// document itself. Rate limits bound the work that invalid or redundant deliveries can cause.

#pragma once

#include "node/core/cards.h"
#include "node/core/clients.h"
#include "node/core/rate_limits.h"
#include "node/core/root_certificates.h"

namespace quorate::node {

class Publishing {
 public:
  Publishing(const config::NodeConfig& config, const Clients& clients, store::Store& store,
             const Journal& journal, PolicyInForce& in_force, revocation::TrustStore& trust_store,
             const Roots& roots, Cards& cards, std::vector<std::string>& alarms)
      : config_(config),
        clients_(clients),
        store_(store),
        journal_(journal),
        in_force_(in_force),
        trust_store_(trust_store),
        roots_(roots),
        cards_(cards),
        alarms_(alarms) {}

  Answered<Published> answer(const ed25519::Point& client, const Publish& call, const Now& now);
  Result<TrustDocument> answer(const ed25519::Point& client, const TrustDocumentQuery& call);
  Answered<KnownCards> answer(const ed25519::Point& client, const CardsCall& call, const Now& now);

  // Verifies and stores a document in the caller's transaction, without rate limiting. It does not
  // handle signed changes.
  Result<revocation::Taken> take(const ed25519::Point& client, const Publish& call, const Now& now);

 private:
  Result<revocation::Taken> take_durably(const ed25519::Point& client, const Publish& call,
                                         const Now& now);
  Result<TrustDocument> stored_changes(const ed25519::Point& client,
                                       const TrustDocumentQuery& call) const;
  Status check_in_force(const changes::Query& query) const;
  // Returns the nodes whose cards this node stores and passes on.
  Result<std::vector<ed25519::Point>> partners(std::uint64_t now_s);

  const config::NodeConfig& config_;
  const Clients& clients_;
  store::Store& store_;
  const Journal& journal_;
  PolicyInForce& in_force_;
  revocation::TrustStore& trust_store_;
  const Roots& roots_;
  Cards& cards_;
  std::vector<std::string>& alarms_;
  RootCertificates certificates_{store_, roots_};
  containers::RateLimiter refused_publishes_ =
      limits::per_minute();  // all three limiters are per client
  containers::RateLimiter idle_publishes_ = limits::per_minute();
  containers::RateLimiter brought_cards_ = limits::per_minute();
};

}  // namespace quorate::node
