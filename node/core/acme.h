// The node does not trust an ACME front end to check control of a name. `AcmeOrders` handles the
// two calls that a front end must make before it requests a certificate (docs/protocol/acme.md):
// - `Stamp` checks a new order against the policy, and signs it with the node's identity key.
// - `Validate` checks the challenge for one name through the node's own prober, and signs the
//   result.
//
// Both require the client role `acme`. Neither writes to the database: the front end presents the
// signed stamps and results as evidence in its signing request.

#pragma once

#include "node/acme/challenge_validation.h"
#include "node/core/clients.h"
#include "node/core/request_validator.h"

namespace quorate::node {

Answer answer_of(const EndedValidation& ended);

class AcmeOrders {
 public:
  AcmeOrders(const config::NodeConfig& config, const Clients& clients,
             const ed25519::SigningKey& identity, sql::Database& database,
             const custody::Custody& custody, const Journal& journal, const policy::Policy& policy,
             const Roots& roots, RequestValidator& request_validator)
      : config_(config),
        clients_(clients),
        identity_(identity),
        database_(database),
        custody_(custody),
        journal_(journal),
        policy_(policy),
        roots_(roots),
        validator_(request_validator) {}

  // Handles a `Stamp` or `Validate`. Returns nothing if a validation has started, in which case its
  // result will come from `take_actions()`.
  std::optional<Answer> answer(const ClientCall& incoming, const Now& now);

  // See `Core::take_validation_actions()`, `Core::probed()` and `Core::prober_checked()`.
  ValidationActions take_actions() { return validations_.take_actions(); }
  void probed(std::uint64_t ticket, const Result<Bytes>& answer, const Now& now);
  void prober_checked(Status reached) { prober_ = std::move(reached); }

  std::optional<wire::HealthFault> fault_of_prober() const;

 private:
  Answered<Stamped> stamp(const ed25519::Point& client, const Stamp& call, const Now& now);
  Answered<Done> begin_validation(const ClientCall& incoming, const Now& now);
  // Returns the order's root if this node could validate and sign now. `trial` is the statement
  // that the order would lead to.
  Answered<const Root*> root_for_order(const statement::Statement& trial, const Now& now);

  const config::NodeConfig& config_;
  const Clients& clients_;
  const ed25519::SigningKey& identity_;
  sql::Database& database_;
  const custody::Custody& custody_;
  const Journal& journal_;
  const policy::Policy& policy_;
  const Roots& roots_;
  RequestValidator& validator_;
  Validations validations_{identity_};
  Status prober_ = Done{};
  containers::RateLimiter stamps_ = limits::per_minute();  // both limiters are per client
  containers::RateLimiter validation_calls_ = limits::per_minute();
};

}  // namespace quorate::node
