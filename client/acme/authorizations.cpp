#include "client/acme/engine.h"
#include "platform/text/whole_number.h"

namespace quorate::front_end {
namespace {

// Under way or waiting for their turn: each takes memory.
constexpr std::size_t most_validations = 50'000;
constexpr std::size_t most_validations_of_subscriber = 2'000;
constexpr std::uint64_t challenge_answer_ms = 2'000;

}  // namespace

Reply Engine::serve_authorization(const Post& post, const PathParts& path) {
  QUORATE_TRY(StoredOrder order, own_order(post, path[1]));
  const std::size_t place = whole_number<std::size_t>(path[2]).value_or(x509::names_limit);
  if (place >= order.authorizations.size() || path[2] != std::to_string(place)) {
    return not_found("authorization");
  }
  if (path[0] == "chall") {
    const std::optional<acme::Method> method = acme::method_named(path[3]);
    if (!method || !order.offers(place, *method)) return not_found("challenge");
    if (post.payload.is_null() || order.authorizations[place].state != State::pending) {
      return documents().challenge(order, place, *method);
    }
    return answer_challenge(post, order, place, *method);
  }
  QUORATE_TRY(const std::string status, text_member(post.payload, "status"));
  if (status == "deactivated") {
    deactivate(order, place);
  } else if (!status.empty()) {
    return malformed("`status` can only be set to `deactivated`");
  }
  return documents().authorization(order, place);
}

Reply Engine::answer_challenge(const Post& post, StoredOrder& order, std::size_t place,
                               acme::Method method) {
  if (now_.unix_s >= order.row.ends_s) return malformed("the order has ended; make a new one");
  QUORATE_TRY(const Root* root, root_of(order.order.terms));
  const auto own = validations_by_subscriber_.find(order.row.subscriber);
  if (own != validations_by_subscriber_.end() && own->second >= most_validations_of_subscriber) {
    return rate_limited("too many challenges from " + order.row.subscriber + " are waiting", 60);
  }
  if (validations_.size() >= most_validations)
    return unavailable("too many challenges are waiting");
  AuthorizationRow& row = order.authorizations[place];
  row.method = static_cast<std::uint8_t>(method);
  row.state = State::processing;
  store_.put(row);
  Validation& validation = validations_.at(begin_validation(order, place, *root));
  validation.call = post.call;
  validation.answer_ms = now_.steady_ms + challenge_answer_ms;
  return std::nullopt;
}

void Engine::deactivate(StoredOrder& order, std::size_t place) {
  AuthorizationRow& row = order.authorizations[place];
  if (row.state == State::invalid || row.state == State::deactivated) return;
  row.state = State::deactivated;
  store_.put(row);
  if (order.row.state == State::pending) {
    fail_order(order, unauthorized("the authorization for " +
                                   x509::text(order.order.terms.names[place]) + " was deactivated")
                          .value());
  }
  const auto running = validation_numbers_.find({order.row.id, place});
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

}  // namespace quorate::front_end
