// What clients bring and fetch beside signatures: revocation lists, batches, trust bundles, changes, the
// certificates of roots, and the cards of nodes.

#pragma once

#include "node/core/cards.h"
#include "node/core/clients.h"
#include "node/core/rate_limits.h"
#include "node/core/root_certificates.h"

namespace quorate::node {

class Publishing {
 public:
  Publishing(const config::NodeConfig& config, const Clients& clients, store::Store& store,
             const Journal& journal, PolicyInForce& in_force, trust::HeldTrust& held_trust,
             const Roots& roots, Cards& cards, std::vector<std::string>& alarms)
      : config_(config),
        clients_(clients),
        store_(store),
        journal_(journal),
        in_force_(in_force),
        held_trust_(held_trust),
        roots_(roots),
        cards_(cards),
        alarms_(alarms) {}

  Answered<Published> answer(const ed25519::Point& client, const Publish& ask, const Now& now);
  Result<Holding> answer(const ed25519::Point& client, const WantedHolding& ask);
  Answered<KnownCards> answer(const ed25519::Point& client, const CardsAsk& ask, const Now& now);

  // In a transaction of the caller's, and against no limit.
  Result<trust::Taken> take(const ed25519::Point& client, const Publish& ask, const Now& now);

 private:
  Result<trust::Taken> take_durably(const ed25519::Point& client, const Publish& ask,
                                    const Now& now);
  Result<Holding> held_changes(const ed25519::Point& client, const WantedHolding& ask) const;
  Status check_in_force(const changes::Query& query) const;
  // The nodes whose cards this one passes on.
  Result<std::vector<ed25519::Point>> partners(std::uint64_t now_s);

  const config::NodeConfig& config_;
  const Clients& clients_;
  store::Store& store_;
  const Journal& journal_;
  PolicyInForce& in_force_;
  trust::HeldTrust& held_trust_;
  const Roots& roots_;
  Cards& cards_;
  std::vector<std::string>& alarms_;
  RootCertificates certificates_{store_, roots_};
  RateLimiter refused_publishes_ = limits::per_minute();  // per client, as the next two
  RateLimiter idle_publishes_ = limits::per_minute();
  RateLimiter brought_cards_ = limits::per_minute();
};

}  // namespace quorate::node
