// ACME: stamps, looks, and who asks where the evidence is of type 5 (docs/protocol/acme.md).

#include <algorithm>

#include "crypto/base/invariant.h"
#include "node/acme/domain_control.h"
#include "node/core/judge.h"
#include "node/core/limits.h"
#include "node/policy/profile.h"
#include "proto/acme/finalize.h"
#include "proto/x509/fields.h"

namespace quorate::node {

namespace {

// Evidence 5 stands alone in its request.
request::Judgement subscriber_called(const std::string& person) {
  return {person, {request::Requester{0, person, std::nullopt, std::nullopt}}, {}};
}

Demand demand_of(const policy::AcmeRules& rules, const ceremony::Side& members) {
  return {
      rules.method_bits(),
      rules.views_needed(members.threshold, static_cast<std::uint32_t>(members.members.size()))};
}

Status check_opened(const acme::Terms& terms, std::uint64_t now_s) {
  const std::uint64_t apart_s = std::max(terms.opened, now_s) - std::min(terms.opened, now_s);
  if (apart_s <= statement::clock_skew_s) return Done{};
  const bool is_ahead = terms.opened > now_s;
  return fail(is_ahead ? Code::not_yet : Code::expired,
              "the order is dated " + std::to_string(apart_s) + " s " +
                  (is_ahead ? "ahead of" : "behind") + " this node's clock");
}

Result<acme::Method> allowed_method(const Validate& ask, const acme::Terms& terms,
                                    const policy::AcmeRules& rules) {
  const std::optional<acme::Method> method = acme::method_of_number(ask.method);
  if (!method)
    return fail(Code::field_not_allowed, "this node knows no method " + std::to_string(ask.method));
  const std::string called(acme::name(*method));
  if (!acme::has(rules.method_bits(), *method))
    return fail(Code::field_not_allowed, "profile " + terms.profile + " does not allow " + called);
  const x509::Name& name = terms.names[ask.place];
  if (!acme::has(acme::methods_for(name), *method))
    return fail(Code::field_not_allowed, called + " can't prove control of " + x509::text(name));
  return *method;
}

Refused as_answer(Refusal refusal) {
  refusal.error.message = as_reason(std::move(refusal.error.message));
  return Refused{std::move(refusal)};
}

}  // namespace

Answer answer_of(const EndedValidation& ended) {
  if (!ended.validated) return as_answer(ended.validated.error());
  return Sighted{*ended.validated};
}

std::optional<Answer> Core::handle_acme(const Asked& asked, const Now& now) {
  if (sharing_) return sharing_->handle_acme(asked, now);
  held_trust_.set_time(time_s(now));
  (void)parts_.store.database().recover();  // as in handle()
  return answer_acme(asked, now);
}

std::optional<Answer> Core::answer_acme(const Asked& asked, const Now& now) {
  if (!is_front_end(asked.client)) {
    return refused(Refusal{{Code::requester_not_allowed,
                            "this node stamps and looks only for clients with the role \"acme\""}});
  }
  if (const auto* const ask = std::get_if<Stamp>(&asked.ask)) {
    Answered<Stamped> stamped = stamp(asked.client, *ask, now);
    if (!stamped) return as_answer(std::move(stamped).error());
    return *stamped;
  }
  Answered<Done> begun = begin_validation(asked, now);
  if (!begun) return as_answer(std::move(begun).error());
  return std::nullopt;
}

bool Core::is_front_end(const ed25519::Point& client) const {
  const config::Client* const known = parts_.config.find_client(client);
  return known != nullptr && known->roles.contains(config::ClientRole::acme);
}

Answered<Stamped> Core::stamp(const ed25519::Point& client, const Stamp& ask, const Now& now) {
  if (!stamps_.count(client.bytes(), config_.limits.stamps_a_minute, ticks(now)))
    return refuse({Code::busy, "this client asks for stamps too often"});
  QUORATE_TRY(const acme::Terms terms, acme::decode_terms(ask.terms));
  const statement::Statement trial = acme::trial_statement(terms);
  QUORATE_TRY(const Root* const root, root_for_order(trial, now));
  QUORATE_CHECK(check_opened(terms, time_s(now)));
  QUORATE_TRY(const policy::AcmeRules* const rules, judge_order(terms, trial, now));
  const Demand demand = demand_of(*rules, root->record.members);
  return Stamped{acme::make_stamp(parts_.identity, terms).signature, demand.methods, demand.views};
}

Answered<Done> Core::begin_validation(const Asked& asked, const Now& now) {
  const Validate& ask = std::get<Validate>(asked.ask);
  if (!asked_validations_.count(asked.client.bytes(), config_.limits.validations_a_minute,
                                ticks(now)))
    return refuse({Code::busy, "this client asks for looks too often"});
  QUORATE_TRY(const acme::Order order, acme::decode_order(ask.order));
  const acme::Terms& terms = order.terms;
  if (ask.place >= terms.names.size())
    return refuse(Code::malformed, "the order has no name at place " + std::to_string(ask.place));
  QUORATE_CHECK(check_own_stamp(order, parts_.identity.public_key()));
  const std::uint64_t now_s = time_s(now);
  if (now_s >= acme::end_of(terms)) return refuse(Code::expired, "the order has ended");
  const statement::Statement trial = acme::trial_statement(terms);
  QUORATE_TRY(const Root* const root, root_for_order(trial, now));
  QUORATE_TRY(const policy::AcmeRules* const rules, judge_order(terms, trial, now));
  QUORATE_TRY(const acme::Method method, allowed_method(ask, terms, *rules));
  QUORATE_TRY(x509::Terms of_root, x509::decode_terms(root->record.terms));
  const acme::OrderId id = acme::order_id(order);
  validation::Task task{
      terms.names[ask.place],
      method,
      acme::token(id, ask.place),
      acme::thumb(terms.account),
      std::move(of_root.scope),
      rules->identity,
      rules->caa_must_pin_account() ? validation::Pinning::caa : validation::Pinning::none,
      now_s};
  const config::Limits& most = config_.limits;
  QUORATE_CHECK(validations_.begin(
      {asked.tag, asked.client.bytes(), id, ask.place, std::move(task)}, *parts_.config.validation,
      {now_s, ticks(now)},
      {most.validations, most.validations_of_a_client, most.probes_of_an_address_a_minute}));
  return Done{};
}

// An order stays with the nodes that stamped it. So a node that would not sign must not stamp, or
// the front end would not turn to another root.
Answered<const Core::Root*> Core::root_for_order(const statement::Statement& trial,
                                                 const Now& now) {
  const auto held = roots_.find(trial.root_id);
  const std::uint64_t epoch = held == roots_.end() ? 0 : held->second.record.members.epoch;
  const Bytes no_crl;
  QUORATE_TRY(const Root* const root, find_root(trial.root_id, epoch, &no_crl, now));
  QUORATE_CHECK(check_fits_root(trial, root->record));
  QUORATE_CHECK(journal_.judging_time_ms(now.wall_ms));
  if (std::string disk = parts_.store.database().write_problem(); !disk.empty())
    return refuse(Code::ledger_unavailable, std::move(disk));
  if (const custody::Health keys = parts_.custody.health(); keys.state != custody::State::ready)
    return refuse(Code::custody_unavailable, keys.advice);
  if (std::string share = parts_.custody.share_problem(root->share->key()); !share.empty())
    return refuse(Code::custody_unavailable, std::move(share));
  if (!parts_.config.validation)
    return refuse(Code::prober_unavailable, "this node's node.toml has no [validation]");
  if (!prober_) return refuse(Code::prober_unavailable, "this node can't reach its prober");
  return root;
}

Answered<const policy::AcmeRules*> Core::judge_order(const acme::Terms& terms,
                                                     const statement::Statement& trial,
                                                     const Now& now) {
  Judged judged{};
  judged.statement = trial;
  judged.way = policy::Way::order;
  judged.requester = subscriber_called(policy_.person_of_account(acme::thumb(terms.account)));
  QUORATE_CHECK(check_not_revoked(judged.requester->person));
  QUORATE_CHECK(check_not_revoked(acme::requester_name(terms.account)));
  QUORATE_CHECK(to_be_signed(judged));  // what the root's terms forbid
  QUORATE_TRY(const std::uint64_t time_ms, journal_.judging_time_ms(now.wall_ms));
  QUORATE_CHECK(judge_policy(judged, time_ms, policy::ListAdds::nothing));
  if (!judged.decision.status)
    return Unexpected(Refusal{refusal(judged.decision.status.error()).error, judged.wait_s});
  const policy::AcmeRules* const rules = policy_.acme_rules(terms.root, terms.profile);
  QUORATE_INVARIANT(rules != nullptr);  // no other profile agrees to an order
  return rules;
}

Status Core::identify_subscriber(Judged& judged, const Root& root, const Time& time) {
  QUORATE_TRY(const acme::Evidence evidence, acme::evidence_in(judged.request));
  const acme::Terms& terms = evidence.order.terms;
  const ed25519::Point& self = parts_.identity.public_key();
  if (!validation_results_.count(judged.client, config_.limits.results_a_minute, time.monotonic_ms,
                                 std::max(acme::count_results(evidence), limits::least_results))) {
    judged.wait_s = busy_wait_s;
    return fail(Code::busy, "this client brings too many sightings to verify");
  }
  QUORATE_CHECK(check_own_stamp(evidence.order, self));
  // The statement's time was checked, but whether it is this order's statement comes out last.
  if (time.wall_ms / 1000 >= acme::end_of(terms)) return fail(Code::expired, "the order has ended");
  // Where the profile has gone since the stamp, the policy refuses afterwards, and says why.
  const ceremony::Side& members = root.record.members;
  const policy::AcmeRules* const rules = policy_.acme_rules(terms.root, terms.profile);
  QUORATE_CHECK(check_witnesses(evidence, self, members,
                                rules != nullptr ? demand_of(*rules, members)
                                                 : Demand{~acme::Methods{0}, members.threshold}));
  QUORATE_CHECK(acme::check_request(evidence, judged.request.statement));
  judged.requester = subscriber_called(policy_.person_of_account(acme::thumb(terms.account)));
  // The caller looks up the person. An account stays revoked when a policy gives it to somebody.
  return check_not_revoked(acme::requester_name(terms.account));
}

void Core::probed(std::uint64_t ticket, const Result<Bytes>& answer, const Now& now) {
  validations_.probed(ticket, answer, {time_s(now), ticks(now)});
}

std::optional<health::Fault> Core::fault_of_prober() const {
  const std::string code(name(Code::prober_unavailable));
  if (parts_.config.validation) {
    if (prober_) return std::nullopt;
    return health::Fault{code, "",
                         "it can't reach its prober (" + prober_.error().message +
                             "), so it takes no ACME orders: start quorate-prober, or correct "
                             "`prober` under [validation] in node.toml"};
  }
  const bool is_needed =
      std::ranges::any_of(policy_.contents().profiles,
                          [](const policy::Profile& profile) { return profile.acme.has_value(); });
  if (!is_needed) return std::nullopt;
  return health::Fault{code, "",
                       "its policy.toml has a profile for ACME, but it takes no orders: add "
                       "[validation] to node.toml, and restart it"};
}

}  // namespace quorate::node
