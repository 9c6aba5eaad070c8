#include "client/acme/challenges.h"

#include <algorithm>
#include <array>

#include "client/acme/core.h"
#include "client/acme/engine.h"
#include "platform/text/strings.h"

namespace quorate::front_end {
namespace {

using Step = Validator::Step;

constexpr std::uint64_t validation_timeout_ms = 12'000;  // a node gives up after 10 s
constexpr std::uint64_t last_results_wait_ms = 2'000;
// After a validation that found no proof. DNS takes longer to show a new record, and gets all of
// them.
constexpr std::array<std::uint64_t, 5> pauses_after_miss_ms = {1'000, 2'000, 4'000, 8'000, 8'000};
constexpr std::size_t pauses_without_dns = 2;
constexpr std::uint64_t silence_timeout_ms = 30'000;
constexpr std::uint64_t pause_after_silence_ms = 1'000;
// How often a queue is looked at that waits for a subscriber's minute to pass.
constexpr std::uint64_t queue_poll_ms = 200;

Validator* validator_at(Validation& validation, const NodeKey& node) {
  const auto found =
      std::find_if(validation.validators.begin(), validation.validators.end(),
                   [&](const Validator& validator) { return validator.node == node; });
  return found == validation.validators.end() ? nullptr : &*found;
}

// How long until a node that said this is asked again; none: it is not.
std::optional<std::uint64_t> pause_after(Validator& validator, std::uint32_t response_code,
                                         acme::Method method, std::uint64_t now_ms) {
  const auto is = [&](auto... codes) { return ((response_code == number(codes)) || ...); };
  if (is(Code::proof_absent, Code::dns_failed, Code::connection_failed)) {
    const bool is_dns = method == acme::Method::dns_01 || method == acme::Method::dns_persist_01;
    if (validator.misses >= (is_dns ? pauses_after_miss_ms.size() : pauses_without_dns)) {
      return std::nullopt;
    }
    return pauses_after_miss_ms[validator.misses++];
  }
  const bool may_come_back = response_code == 0 || is(Code::busy, Code::stopping);
  const std::uint64_t until_ms = validator.first_call_ms.value_or(now_ms) + silence_timeout_ms;
  if (!may_come_back || now_ms + pause_after_silence_ms > until_ms) return std::nullopt;
  return pause_after_silence_ms;
}

Result<acme::ValidationResult> validation_result_in(const encoding::Signed& answer,
                                                    const Validation& validation,
                                                    const NodeKey& node) {
  QUORATE_TRY(const ed25519::Point key, ed25519::Point::parse(node));
  QUORATE_TRY(acme::ValidationResult result,
              acme::verify_validation_result(answer, key, validation.order, validation.name_index));
  if (result.seen.method != validation.method)
    return fail(Code::malformed,
                "it sent a validation result for another challenge type than the one requested");
  return result;
}

// Under way or waiting for their turn: each takes memory.
constexpr std::size_t max_validations = 50'000;
constexpr std::size_t max_validations_per_subscriber = 2'000;
constexpr std::uint64_t challenge_answer_ms = 2'000;

}  // namespace

// It first advances at the end of this batch, so the caller may still add a call that waits.
std::uint64_t Engine::begin_validation(const StoredOrder& order, std::size_t index,
                                       const Root& root) {
  const AuthorizationRow& row = order.authorizations[index];
  const std::uint64_t number = ++last_number_;
  Validation validation{
      row.order, row.name_index, acme::method_of_number(row.method).value_or(acme::Method::http_01),
      root.name, root.threshold, order.row.subscriber};
  const std::vector<OrderValidation> order_validations = order.complete_validations();
  for (const Member& member : root.members) {
    for (const OrderValidation& source : order_validations) {
      if (source.validation.node != member.key) continue;
      validation.validators.push_back({member.key, member.name, source.views});
      validation_queues_[member.key].add(validation.subscriber, number);
    }
  }
  ++validations_by_subscriber_[validation.subscriber];
  validation_numbers_[{row.order, index}] = number;
  validations_.emplace(number, std::move(validation));
  timers_.set({Subject::validation, number}, now_.steady_ms);
  return number;
}

void Engine::send_validations() {
  bool has_waiting = false;
  for (auto& entry : validation_queues_) {
    const NodeKey& node = entry.first;
    const auto is_wanted = [&](std::uint64_t number) {
      const auto found = validations_.find(number);
      const Validator* validator =
          found == validations_.end() ? nullptr : validator_at(found->second, node);
      return validator != nullptr && validator->step == Step::queued;
    };
    while (const std::optional<std::uint64_t> next = entry.second.take(now_.steady_ms, is_wanted)) {
      Validation& validation = validations_.at(*next);
      Validator& validator = *validator_at(validation, node);
      validator.step = Step::in_flight;
      if (!validator.first_call_ms) validator.first_call_ms = now_.steady_ms;
      const NodeCallId call = expect_answer(
          {Subject::validation, *next, node, validation.subscriber}, validation_timeout_ms);
      // An order has up to 19 KiB, and so is read only now. One that is gone, the node refuses.
      Bytes order = store_.order(validation.order).value_or(OrderRow()).order;
      actions_.emplace_back(
          RequestValidation{call, validation.root, node, std::move(order), validation.name_index,
                            static_cast<std::uint32_t>(validation.method), validation_timeout_ms});
    }
    has_waiting = has_waiting || entry.second.has_waiting();
  }
  if (has_waiting) timers_.set({Subject::node_validations, 0}, now_.steady_ms + queue_poll_ms);
}

void Engine::on_validation(const CallOrigin& call_origin,
                           const std::variant<encoding::Signed, NodeFailure>& answer) {
  validation_queues_[call_origin.node].finish(call_origin.subscriber);
  const auto found = validations_.find(call_origin.number);
  Validator* validator =
      found == validations_.end() ? nullptr : validator_at(found->second, call_origin.node);
  if (validator == nullptr || validator->step != Step::in_flight) return;
  const Validation& validation = found->second;
  NodeFailure response{"", 0, "its validation result is invalid"};
  if (const auto* refusal = std::get_if<NodeFailure>(&answer)) {
    response = *refusal;
  } else if (auto result = validation_result_in(std::get<encoding::Signed>(answer), validation,
                                                call_origin.node)) {
    validator->step = Step::saw;
    validator->result = *std::move(result);
    return advance_validation(call_origin.number);
  }
  const std::optional<std::uint64_t> pause_ms =
      pause_after(*validator, response.code, validation.method, now_.steady_ms);
  validator->step = pause_ms ? Step::resting : Step::gave_up;
  validator->again_ms = now_.steady_ms + pause_ms.value_or(0);
  response.node = validator->name;
  validator->last_failure = std::move(response);
  advance_validation(call_origin.number);
}

void Engine::advance_validation(std::uint64_t number) {
  const auto found = validations_.find(number);
  if (found == validations_.end()) return;
  Validation& validation = found->second;
  const std::uint64_t now_ms = now_.steady_ms;
  std::vector<std::uint8_t> saw;
  std::vector<std::uint8_t> can_see;
  for (const Validator& validator : validation.validators) {
    if (validator.step == Step::saw) saw.push_back(validator.views);
    if (validator.step != Step::gave_up) can_see.push_back(validator.views);
  }
  if (!suffice(can_see, validation.threshold)) return reject_name(number);
  if (suffice(saw, validation.threshold)) {
    if (!validation.closes_ms) validation.closes_ms = now_ms + last_results_wait_ms;
    if (saw.size() == can_see.size() || now_ms >= *validation.closes_ms) return accept_name(number);
  } else {
    validation.closes_ms.reset();  // another name may have cost it a witness
  }
  if (now_ms >= validation.answer_ms) answer_waiting_call(validation);

  std::set<std::uint64_t> times_ms;
  if (validation.http_call) times_ms.insert(validation.answer_ms);
  if (validation.closes_ms) times_ms.insert(*validation.closes_ms);
  for (Validator& validator : validation.validators) {
    if (validator.step != Step::resting) continue;
    if (now_ms < validator.again_ms) {
      times_ms.insert(validator.again_ms);
    } else {
      validator.step = Step::queued;
      validation_queues_[validator.node].add(validation.subscriber, number);
    }
  }
  timers_.cancel({Subject::validation, number});
  if (!times_ms.empty()) timers_.set({Subject::validation, number}, *times_ms.begin());
}

void Engine::accept_name(std::uint64_t number) {
  const Validation& validation = validations_.at(number);
  ValidationResults results;
  for (const Validator& validator : validation.validators) {
    if (validator.step == Step::saw) results.emplace(validator.node, validator.result);
  }
  store_.put(AuthorizationRow{validation.order, validation.name_index,
                              static_cast<std::uint8_t>(validation.method), State::valid,
                              now_.unix_s, "", encode_results(results)});
  count_differing_views(validation);
  // Who has not seen this name is no witness any more, also for the order's other names.
  for (auto other = validation_numbers_.lower_bound({validation.order, 0});
       other != validation_numbers_.end() && other->first.first == validation.order; ++other) {
    if (other->second == number) continue;
    for (Validator& validator : validations_.at(other->second).validators) {
      if (results.contains(validator.node) || validator.step == Step::gave_up) continue;
      if (validator.step == Step::saw || !validator.last_failure) {
        validator.last_failure =
            NodeFailure{validator.name, 0, "did not validate another name in this order"};
      }
      validator.step = Step::gave_up;
      timers_.set({Subject::validation, other->second}, now_.steady_ms);
    }
  }
  end_validation(number);
}

void Engine::reject_name(std::uint64_t number) {
  const Validation& validation = validations_.at(number);
  std::vector<std::string> saw;
  std::vector<NodeFailure> responses;
  for (const Validator& validator : validation.validators) {
    if (validator.step == Step::saw) {
      saw.push_back(validator.name);
    } else if (validator.last_failure) {
      responses.push_back(*validator.last_failure);
    }
  }
  Problem problem = problem_of(responses, Phase::before_finalize, saw, "saw it");
  Json subproblem = document(problem);
  store_.put(AuthorizationRow{validation.order, validation.name_index,
                              static_cast<std::uint8_t>(validation.method), State::invalid, 0,
                              subproblem.dump()});
  count_differing_views(validation);
  std::optional<StoredOrder> order = load_order(store_, validation.order);
  if (order && order->row.state == State::pending) {
    const x509::Name& name = order->order.terms.names[validation.name_index];
    subproblem["identifier"] = identifier_of(name);
    problem.detail = x509::text(name) + ": " + problem.detail;
    problem.more["subproblems"] = Json::array({subproblem});
    fail_order(*order, problem);
  }
  end_validation(number);
}

void Engine::count_differing_views(const Validation& validation) {
  std::vector<std::string> saw;
  for (const Validator& validator : validation.validators) {
    if (validator.step == Step::saw) saw.push_back(validator.name);
  }
  if (saw.empty()) return;
  for (const Validator& validator : validation.validators) {
    if (validator.step == Step::saw || !validator.last_failure) continue;
    const std::uint32_t code = validator.last_failure->code;
    if (code != number(Code::caa_forbids) && code != number(Code::proof_absent)) continue;
    Differences& differences =
        differing_views_[{validator.name, std::string(acme::name(validation.method))}];
    differences = {differences.count + 1, now_.unix_s};
    const std::optional<StoredOrder> order = load_order(store_, validation.order);
    if (!order) continue;
    log(Log::Level::warning,
        "views differ for " + x509::text(order->order.terms.names[validation.name_index]) +
            ", in order " + acme::id_text(validation.order) + " of account " +
            acme::thumb(order->row.account) + " from " + validation.subscriber + ": " +
            joined(saw) + ": saw it; " + validator.name + ": " + validator.last_failure->reason);
  }
}

void Engine::answer_waiting_call(Validation& validation) {
  const std::optional<HttpCallId> http_call = std::exchange(validation.http_call, std::nullopt);
  if (!http_call) return;
  const std::optional<StoredOrder> order = load_order(store_, validation.order);
  if (!order) return respond(*http_call, not_found("order"));
  respond(*http_call, documents().challenge(*order, validation.name_index, validation.method));
}

void Engine::end_validation(std::uint64_t number) {
  auto ended = validations_.extract(number);
  Validation& validation = ended.mapped();
  answer_waiting_call(validation);
  timers_.cancel({Subject::validation, number});
  validation_numbers_.erase({validation.order, validation.name_index});
  if (--validations_by_subscriber_[validation.subscriber] == 0) {
    validations_by_subscriber_.erase(validation.subscriber);
  }
}

Reply Engine::serve_authorization(const Post& post, const PathParts& path) {
  QUORATE_TRY(StoredOrder order, own_order(post, path[1]));
  const std::size_t index = whole_number<std::size_t>(path[2]).value_or(x509::names_limit);
  if (index >= order.authorizations.size() || path[2] != std::to_string(index)) {
    return not_found("authorization");
  }
  if (path[0] == "chall") {
    const std::optional<acme::Method> method = acme::method_named(path[3]);
    if (!method || !order.offers(index, *method)) return not_found("challenge");
    if (post.payload.is_null() || order.authorizations[index].state != State::pending) {
      return documents().challenge(order, index, *method);
    }
    return answer_challenge(post, order, index, *method);
  }
  QUORATE_TRY(const std::string status, text_member(post.payload, "status"));
  if (status == front_end::name(ObjectStatus::deactivated)) {
    deactivate(order, index);
  } else if (!status.empty()) {
    return malformed("`status` can only be set to `deactivated`");
  }
  return documents().authorization(order, index);
}

Reply Engine::answer_challenge(const Post& post, StoredOrder& order, std::size_t index,
                               acme::Method method) {
  if (now_.unix_s >= order.row.ends_s) return malformed("the order has expired; create a new one");
  QUORATE_TRY(const Root* root, root_of(order.order.terms));
  const auto own = validations_by_subscriber_.find(order.row.subscriber);
  if (own != validations_by_subscriber_.end() && own->second >= max_validations_per_subscriber) {
    return rate_limited("too many challenges from " + order.row.subscriber + " are waiting", 60);
  }
  if (validations_.size() >= max_validations) return unavailable("too many challenges are waiting");
  AuthorizationRow& row = order.authorizations[index];
  row.method = static_cast<std::uint8_t>(method);
  row.state = State::processing;
  store_.put(row);
  Validation& validation = validations_.at(begin_validation(order, index, *root));
  validation.http_call = post.http_call;
  validation.answer_ms = now_.steady_ms + challenge_answer_ms;
  return std::nullopt;
}

void Engine::deactivate(StoredOrder& order, std::size_t index) {
  AuthorizationRow& row = order.authorizations[index];
  if (row.state == State::invalid || row.state == State::deactivated) return;
  row.state = State::deactivated;
  store_.put(row);
  if (order.row.state == State::pending) {
    fail_order(order, unauthorized("the authorization for " +
                                   x509::text(order.order.terms.names[index]) + " was deactivated")
                          .value());
  }
  const auto running = validation_numbers_.find({order.row.id, index});
  if (running != validation_numbers_.end()) end_validation(running->second);
}

void Engine::fail_order(StoredOrder& order, const Problem& problem) {
  order.row.state = State::invalid;
  order.row.problem = document(problem).dump();
  order.row.jwk.clear();
  order.row.jws.clear();
  order.row.serial.clear();
  store_.put(order.row);
  ++order_counts_[{order.row.profile, order.order.terms.root, "failed"}];
  log(problem.status == 503 ? Log::Level::warning : Log::Level::info,
      "order " + acme::id_text(order.row.id) + " of account " + acme::thumb(order.row.account) +
          " failed: " + problem.detail);
}

void ValidationQueue::Lane::age(std::uint64_t now_ms) {
  while (!begun_ms.empty() && begun_ms.front() + 60'000 <= now_ms) begun_ms.pop_front();
}

void ValidationQueue::add(const std::string& subscriber, std::uint64_t at_node) {
  Lane& lane = lanes_[subscriber];
  if (lane.waiting.empty()) round_robin_.push_back(subscriber);
  lane.waiting.push_back(at_node);
}

std::optional<std::uint64_t> ValidationQueue::take(
    std::uint64_t now_ms, const std::function<bool(std::uint64_t)>& is_wanted) {
  if (under_way_ >= validations_per_node) return std::nullopt;
  std::optional<std::uint64_t> next_id;
  for (std::size_t left = round_robin_.size(); left > 0 && !next_id; --left) {
    std::string subscriber = std::move(round_robin_.front());
    round_robin_.pop_front();
    Lane& lane = lanes_[subscriber];
    lane.age(now_ms);
    while (!lane.waiting.empty() && !is_wanted(lane.waiting.front())) lane.waiting.pop_front();
    if (!lane.waiting.empty() && lane.under_way < validations_per_subscriber &&
        lane.begun_ms.size() < challenges_per_minute) {
      next_id = lane.waiting.front();
      lane.waiting.pop_front();
      lane.begun_ms.push_back(now_ms);
      ++lane.under_way;
      ++under_way_;
    }
    if (!lane.waiting.empty()) round_robin_.push_back(std::move(subscriber));
  }
  return next_id;
}

void ValidationQueue::finish(const std::string& subscriber) {
  --lanes_[subscriber].under_way;
  --under_way_;
}

void ValidationQueue::forget_idle(std::uint64_t now_ms) {
  for (auto& [subscriber, lane] : lanes_) lane.age(now_ms);
  std::erase_if(lanes_, [](const auto& entry) {
    return entry.second.waiting.empty() && entry.second.begun_ms.empty() &&
           entry.second.under_way == 0;
  });
}

}  // namespace quorate::front_end
