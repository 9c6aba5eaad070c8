#include "node/core/acme.h"

#include <algorithm>

#include "proto/x509/fields.h"

namespace quorate::node {
namespace {

Status check_opened(const acme::OrderParams& params, std::uint64_t now_s) {
  const std::uint64_t apart_s = std::max(params.opened, now_s) - std::min(params.opened, now_s);
  if (apart_s <= statement::clock_skew_s) return Done{};
  const bool is_ahead = params.opened > now_s;
  return fail(is_ahead ? Code::not_yet : Code::expired,
              "the ACME order is dated " + std::to_string(apart_s) + " s " +
                  (is_ahead ? "ahead of" : "behind") +
                  " this node's clock; check the clocks of the ACME server and this node");
}

Result<acme::Method> allowed_method(const Validate& call, const acme::OrderParams& params,
                                    const policy::AcmeRules& rules) {
  const std::optional<acme::Method> method = acme::method_of_number(call.method);
  if (!method)
    return fail(Code::field_not_allowed,
                "the client asked for the unknown ACME validation method " +
                    std::to_string(call.method) +
                    "; the client has a bug, or is of a newer release");
  const std::string method_name(acme::name(*method));
  if (!acme::has(rules.method_bits(), *method))
    return fail(Code::field_not_allowed,
                "profile " + params.profile + " does not allow " + method_name);
  const x509::Name& name = params.names[call.name_index];
  if (!acme::has(acme::methods_for(name), *method))
    return fail(Code::field_not_allowed,
                method_name + " can't prove control of " + x509::text(name));
  return *method;
}

Refused as_answer(Refusal refusal) {
  refusal.error.message = as_reason(std::move(refusal.error.message));
  return Refused{std::move(refusal)};
}

}  // namespace

Answer answer_of(const EndedValidation& ended) {
  if (!ended.result) return as_answer(ended.result.error());
  return Validated{*ended.result};
}

std::optional<Answer> AcmeOrders::answer(const ClientCall& incoming, const Now& now) {
  if (!clients_.has_role(incoming.client, config::ClientRole::acme)) {
    return Refused{Refusal{
        {Code::requester_not_allowed,
         "this node accepts and validates orders only for clients with the role \"acme\""}}};
  }
  if (const auto* const call = std::get_if<Stamp>(&incoming.call)) {
    Answered<Stamped> stamped = stamp(incoming.client, *call, now);
    if (!stamped) return as_answer(std::move(stamped).error());
    return *stamped;
  }
  Answered<Done> started = begin_validation(incoming, now);
  if (!started) return as_answer(std::move(started).error());
  return std::nullopt;
}

Answered<Stamped> AcmeOrders::stamp(const ed25519::Point& client, const Stamp& call,
                                    const Now& now) {
  if (!stamps_.count(client.bytes(), config_.limits.stamps_per_minute, ticks(now)))
    return refuse(
        {Code::busy,
         "this client sends new orders too often; the limit is `stamps_a_minute` in node.toml"});
  QUORATE_TRY(const acme::OrderParams params, acme::decode_terms(call.terms));
  const statement::Statement trial = acme::trial_statement(params);
  QUORATE_TRY(const Root* const root, root_for_order(trial, now));
  QUORATE_CHECK(check_opened(params, time_s(journal_, now)));
  QUORATE_TRY(const policy::AcmeRules* const rules, validator_.validate_order(params, trial, now));
  const Demand demand = demand_of(*rules, root->record.members);
  return Stamped{acme::make_stamp(identity_, params).signature, demand.methods, demand.views};
}

Answered<Done> AcmeOrders::begin_validation(const ClientCall& incoming, const Now& now) {
  const Validate& call = std::get<Validate>(incoming.call);
  if (!validation_calls_.count(incoming.client.bytes(), config_.limits.validations_per_minute,
                               ticks(now)))
    return refuse(
        {Code::busy,
         "this client requests validations too often; the limit is `looks_a_minute` in node.toml"});
  QUORATE_TRY(const acme::Order order, acme::decode_order(call.order));
  const acme::OrderParams& params = order.terms;
  if (call.name_index >= params.names.size())
    return refuse(Code::malformed, "the ACME order has no name at index " +
                                       std::to_string(call.name_index) +
                                       "; this is a bug in the client, please report it");
  QUORATE_CHECK(check_own_stamp(order, identity_.public_key()));
  const std::uint64_t now_s = time_s(journal_, now);
  if (now_s >= acme::end_of(params))
    return refuse(Code::expired, "the ACME order has expired; create a new one");
  const statement::Statement trial = acme::trial_statement(params);
  QUORATE_TRY(const Root* const root, root_for_order(trial, now));
  QUORATE_TRY(const policy::AcmeRules* const rules, validator_.validate_order(params, trial, now));
  QUORATE_TRY(const acme::Method method, allowed_method(call, params, *rules));
  QUORATE_TRY(x509::CaConstraints root_terms, x509::decode_terms(root->record.terms));
  const acme::OrderId id = acme::order_id(order);
  validation::Task task{
      params.names[call.name_index],
      method,
      acme::token(id, call.name_index),
      acme::thumb(params.account),
      std::move(root_terms.scope),
      rules->identity,
      rules->caa_must_pin_account() ? validation::Pinning::caa : validation::Pinning::none,
      now_s};
  const config::Limits& node_limits = config_.limits;
  QUORATE_CHECK(validations_.begin(
      {incoming.tag, incoming.client.bytes(), id, call.name_index, std::move(task)},
      *config_.validation, {now_s, ticks(now)},
      {node_limits.validations, node_limits.validations_of_a_client,
       node_limits.probes_of_an_address_per_minute}));
  return Done{};
}

// An order is tied to the nodes that stamped it. A node that could not sign must therefore refuse
// to stamp, while the front end can still fall back to another root.
Answered<const Root*> AcmeOrders::root_for_order(const statement::Statement& trial,
                                                 const Now& now) {
  const Bytes no_crl;
  QUORATE_TRY(const Root* const root, roots_.current_signer(trial.root_id, no_crl, now));
  QUORATE_CHECK(check_fits_root(trial, root->record));
  QUORATE_CHECK(journal_.validation_time_ms(now.wall_ms));
  if (std::string disk = database_.write_problem(); !disk.empty())
    return refuse(Code::ledger_unavailable, std::move(disk));
  if (const custody::Health keys = custody_.health(); keys.state != custody::State::ready)
    return refuse(Code::custody_unavailable, keys.advice);
  if (std::string share = custody_.share_problem(root->share->key()); !share.empty())
    return refuse(Code::custody_unavailable, std::move(share));
  if (!config_.validation)
    return refuse(Code::prober_unavailable,
                  "this node can't validate ACME challenges: its node.toml has no [validation]");
  if (!prober_)
    return refuse(Code::prober_unavailable,
                  "this node can't reach its prober, which validates ACME challenges; its operator "
                  "must check quorate-prober");
  return root;
}

void AcmeOrders::probed(std::uint64_t ticket, const Result<Bytes>& answer, const Now& now) {
  validations_.probed(ticket, answer, {time_s(journal_, now), ticks(now)});
}

std::optional<wire::HealthFault> AcmeOrders::fault_of_prober() const {
  constexpr Code code = Code::prober_unavailable;
  if (config_.validation) {
    if (prober_) return std::nullopt;
    return wire::HealthFault{code, "",
                             "it can't reach its prober (" + prober_.error().message +
                                 "), so it takes no ACME orders: start quorate-prober, or correct "
                                 "`prober` under [validation] in node.toml"};
  }
  const bool is_needed =
      std::ranges::any_of(policy_.contents().profiles,
                          [](const policy::Profile& profile) { return profile.acme.has_value(); });
  if (!is_needed) return std::nullopt;
  return wire::HealthFault{code, "",
                           "its policy.toml has a profile for ACME, but it takes no orders: add "
                           "[validation] to node.toml, and restart it"};
}

}  // namespace quorate::node
