// `HealthCheck` lets operators learn that a node would refuse to sign before a real request fails.
// It reports persistent faults, and serves the dry runs (`Trial`) of `quorate status` and `quorate
// doctor`. It writes nothing and does not contact the HSM.

#pragma once

#include "node/core/acme.h"
#include "node/ledger/maintenance.h"

namespace quorate::node {

class HealthCheck {
 public:
  HealthCheck(const config::NodeConfig& config, const Clients& clients, sql::Database& database,
              const Journal& journal, Maintenance& maintenance, revocation::TrustStore& trust_store,
              const PolicyInForce& in_force, const Roots& roots,
              RequestValidator& request_validator, const AcmeOrders& acme)
      : config_(config),
        clients_(clients),
        database_(database),
        journal_(journal),
        maintenance_(maintenance),
        trust_store_(trust_store),
        in_force_(in_force),
        roots_(roots),
        validator_(request_validator),
        acme_(acme) {}

  wire::Health report(const Now& now);
  Answered<Pass> answer(const ed25519::Point& client, const Trial& call, const Now& now);

  // Tracks calls that failed with a database error. Each is reported as a fault until a call of the
  // same type succeeds. Returns whether this batch had such a failure.
  bool note_answers(std::span<const ClientCall> calls,
                    std::span<const std::optional<Answer>> answers);

 private:
  Status add_health_of_roots(wire::Health& out, const Now& now);
  Status add_lists(wire::Health& out, std::uint64_t now_s);
  std::optional<wire::HealthFault> fault_of_root(const ceremony::EpochRecord& record,
                                                 bool is_list_stale, std::uint64_t split) const;
  std::optional<wire::HealthFault> fault_of_crl(const ceremony::EpochRecord& record,
                                                std::uint64_t now_ms) const;
  Status try_for_anybody(const Root& root, std::optional<statement::Kind> kind);
  Status try_for_key(const Root& root, const Trial& call, const ssh::PublicKey& key,
                     const Now& now);

  const config::NodeConfig& config_;
  const Clients& clients_;
  sql::Database& database_;
  const Journal& journal_;
  Maintenance& maintenance_;
  revocation::TrustStore& trust_store_;
  const PolicyInForce& in_force_;
  const Roots& roots_;
  RequestValidator& validator_;
  const AcmeOrders& acme_;
  const policy::Policy& policy_ = in_force_.policy();
  containers::RateLimiter trials_ = limits::per_minute();  // per client
  std::map<std::size_t, wire::HealthFault> failed_calls_;  // keyed by `Call::index()`
  std::string disk_problem_;                               // as last seen by `note_answers()`
};

}  // namespace quorate::node
