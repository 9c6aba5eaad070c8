// `HealthCheck` lets operators learn that a node would refuse to sign before a real request fails.
// It reports persistent faults, and serves the dry runs (`Trial`) of `quorate status` and `quorate
// doctor`. It writes nothing and does not contact the HSM.

#pragma once

#include "node/core/acme.h"
#include "node/ledger/maintenance.h"

namespace quorate::node {

class HealthCheck {
 public:
  HealthCheck(const config::NodeConfig& config, const Clients& clients, store::Database& database,
              const Journal& journal, Maintenance& maintenance, trust::HeldTrust& held_trust,
              const PolicyInForce& in_force, const Roots& roots, Judge& judge,
              const AcmeOrders& acme)
      : config_(config),
        clients_(clients),
        database_(database),
        journal_(journal),
        maintenance_(maintenance),
        held_trust_(held_trust),
        in_force_(in_force),
        roots_(roots),
        judge_(judge),
        acme_(acme) {}

  health::Health report(const Now& now);
  Answered<Pass> answer(const ed25519::Point& client, const Trial& ask, const Now& now);

  // Tracks calls that failed with a database error. Each is reported as a fault until a call of the
  // same type succeeds. Returns whether this batch had such a failure.
  bool note_answers(std::span<const Asked> asks, std::span<const std::optional<Answer>> answers);

 private:
  Status add_health_of_roots(health::Health& out, const Now& now);
  Status add_lists(health::Health& out, std::uint64_t now_s);
  std::optional<health::Fault> fault_of_root(const ceremony::EpochRecord& record,
                                             bool is_list_stale, std::uint64_t split) const;
  std::optional<health::Fault> fault_of_crl(const ceremony::EpochRecord& record,
                                            std::uint64_t now_ms) const;
  Status try_for_anybody(const Root& root, std::optional<statement::Kind> kind);
  Status try_for_key(const Root& root, const Trial& ask, const ssh::PublicKey& key, const Now& now);

  const config::NodeConfig& config_;
  const Clients& clients_;
  store::Database& database_;
  const Journal& journal_;
  Maintenance& maintenance_;
  trust::HeldTrust& held_trust_;
  const PolicyInForce& in_force_;
  const Roots& roots_;
  Judge& judge_;
  const AcmeOrders& acme_;
  const policy::Policy& policy_ = in_force_.policy();
  RateLimiter trials_ = limits::per_minute();         // per client
  std::map<std::size_t, health::Fault> failed_asks_;  // keyed by `Ask::index()`
  std::string disk_problem_;  // as last seen by `note_answers()`
};

}  // namespace quorate::node
