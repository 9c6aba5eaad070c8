// What a front end asks before a certificate: stamps on its orders, and validations of their names
// (docs/protocol/acme.md). Neither writes anything.

#pragma once

#include "node/acme/challenge_validation.h"
#include "node/core/clients.h"
#include "node/core/judge.h"

namespace quorate::node {

Answer answer_of(const EndedValidation& ended);

class AcmeOrders {
 public:
  AcmeOrders(const config::NodeConfig& config, const Clients& clients,
             const ed25519::SigningKey& identity, store::Database& database,
             const custody::Custody& custody, const Journal& journal, const policy::Policy& policy,
             const Roots& roots, Judge& judge)
      : config_(config),
        clients_(clients),
        identity_(identity),
        database_(database),
        custody_(custody),
        journal_(journal),
        policy_(policy),
        roots_(roots),
        judge_(judge) {}

  // For a Stamp or a Validate. None: the validation is under way, and ends in take_actions().
  std::optional<Answer> answer(const Asked& incoming, const Now& now);

  // As the core's calls of these names.
  ValidationActions take_actions() { return validations_.take_actions(); }
  void probed(std::uint64_t ticket, const Result<Bytes>& answer, const Now& now);
  void prober_checked(Status reached) { prober_ = std::move(reached); }

  std::optional<health::Fault> fault_of_prober() const;

 private:
  Answered<Stamped> stamp(const ed25519::Point& client, const Stamp& ask, const Now& now);
  Answered<Done> begin_validation(const Asked& incoming, const Now& now);
  // `trial` is the statement that would follow from the order.
  Answered<const Root*> root_for_order(const statement::Statement& trial, const Now& now);

  const config::NodeConfig& config_;
  const Clients& clients_;
  const ed25519::SigningKey& identity_;
  store::Database& database_;
  const custody::Custody& custody_;
  const Journal& journal_;
  const policy::Policy& policy_;
  const Roots& roots_;
  Judge& judge_;
  Validations validations_{identity_};
  Status prober_ = Done{};
  RateLimiter stamps_ = limits::per_minute();  // per client, as the next
  RateLimiter asked_validations_ = limits::per_minute();
};

}  // namespace quorate::node
