#include "client/acme/engine.h"

#include <algorithm>

namespace quorate::front_end {
namespace {

// The driver says by itself when a node is silent. The core's own timer is for a driver that
// doesn't.
constexpr std::uint64_t call_slack_ms = 1'000;
constexpr std::uint64_t minute_ms = 60'000;
constexpr std::uint64_t between_sweeps_ms = 20;
constexpr std::uint64_t after_disk_failure_ms = 5'000;

http::Answer problem_answer(const Problem& problem) {
  http::Answer answer = json_answer(problem.status, document(problem));
  answer.type = "application/problem+json";
  answer.headers = problem.headers;
  return answer;
}

}  // namespace

Engine::Engine(Config config, Store& store, Entropy& entropy)
    : config_(std::move(config)),
      store_(store),
      entropy_(entropy),
      nonces_(entropy),
      accounts_(config_.limits.accounts),
      orders_(config_.limits.orders),
      certificates_(config_.limits.certificates),
      revocations_(config_.limits.revocations) {
  timers_.set({Subject::minute, 0}, 0);
  timers_.set({Subject::resuming, 0}, 0);
  for (const Profile& profile : config_.profiles) {
    order_counts_[{profile.name, "", "unavailable"}] = 0;
    for (const Source& source : profile.from) {
      for (const char* outcome : {"issued", "failed", "refused"}) {
        order_counts_[{profile.name, source.root, outcome}] = 0;
      }
    }
  }
}

std::vector<Action> Engine::handle(Time now, std::vector<Event> events) {
  now_ = now;
  for (Event& event : events) std::visit([this](auto& alternative) { on(alternative); }, event);
  while (const std::optional<TimerKey> due = timers_.take_due(now_.steady_ms)) wake(*due);
  send_validations();
  if (const Status stored = store_.commit(); !stored) start_over(stored.error());
  answered_.clear();
  if (const auto alarm = store_.database().take_alarm()) log(Log::Level::error, *alarm);
  // A timer that goes off early does no harm, so the driver's is only ever brought forward.
  const std::optional<std::uint64_t> next_ms = timers_.next_ms();
  if (next_ms && (!wake_ms_ || *wake_ms_ <= now_.steady_ms || *next_ms < *wake_ms_)) {
    wake_ms_ = next_ms;
    actions_.emplace_back(WakeAt{*next_ms});
  }
  return std::exchange(actions_, {});
}

// Memory is ahead of the disk now. So nothing of this batch leaves, and all work begins again.
void Engine::start_over(const Error& error) {
  std::erase_if(actions_,
                [](const Action& action) { return !std::holds_alternative<FetchLists>(action); });
  log(Log::Level::error, std::string(database_file) + ": " + error.message);
  http_calls_.merge(answered_);
  while (!http_calls_.empty()) {
    respond(http_calls_.begin()->first, unavailable("the server can't use its database"));
  }
  call_origins_.clear();
  openings_.clear();
  validations_.clear();
  validation_numbers_.clear();
  validations_by_subscriber_.clear();
  validation_queues_.clear();
  issuances_.clear();
  being_signed_.clear();
  handed_out_.clear();
  timers_ = Timers();
  timers_.set({Subject::resuming, 0}, now_.steady_ms + after_disk_failure_ms);
  timers_.set({Subject::minute, 0}, now_.steady_ms + after_disk_failure_ms);
}

void Engine::wake(TimerKey key) {
  switch (key.first) {
    case Subject::call:
      if (const auto call_origin = take_call_origin(key.second))
        on_no(*call_origin, {"", 0, "no answer"});
      return;
    case Subject::opening: return advance_opening(key.second);
    case Subject::validation: return advance_validation(key.second);
    case Subject::issuance: return advance_issuance(key.second);
    case Subject::node_validations: return;  // every batch ends with send_validations()
    case Subject::resuming: return resume();
    case Subject::sweep:
      if (store_.sweep(now_.unix_s)) timers_.set(key, now_.steady_ms + between_sweeps_ms);
      return;
    case Subject::minute: return each_minute();
  }
}

void Engine::each_minute() {
  timers_.set({Subject::minute, 0}, now_.steady_ms + minute_ms);
  timers_.set({Subject::sweep, 0}, now_.steady_ms);
  for (const RootSettings& root : config_.roots) actions_.emplace_back(FetchLists{root.name});
  for (Allowance* allowance :
       {&accounts_, &orders_, &certificates_, &revocations_, &large_answers_}) {
    allowance->forget_full(now_.steady_ms);
  }
  handed_out_.clear();  // certificates have ended
  for (auto& [node, queue] : validation_queues_) queue.forget_idle(now_.steady_ms);
  if (config_.needs_invitations) store_.erase_old_invitations(now_.unix_s);
  if (!store_.database().is_in_transaction()) store_.database().inspect_disk();
}

// What waits for a root that is not known yet is taken up when that is.
void Engine::resume() {
  if (!store_.database().is_in_transaction()) (void)store_.database().recover();  // or reads fail
  store_.add_url(config_.url);
  std::optional<StoredOrder> order;
  for (const AuthorizationRow& row : store_.processing_authorizations()) {
    if (validation_numbers_.contains({row.order, row.name_index})) continue;
    if (!order || order->row.id != row.order) order = load_order(store_, row.order);
    if (!order || row.name_index >= order->authorizations.size()) continue;
    if (const auto root = root_of(order->order.terms))
      begin_validation(*order, row.name_index, **root);
  }
  for (const Id& id : store_.processing_orders()) {
    if (being_signed_.contains(id)) continue;
    order = load_order(store_, id);
    if (order) resume_issuance(*order);
  }
}

OrProblem<const Root*> Engine::root_of(const acme::OrderParams& params) const {
  const auto known = roots_.find(params.root);
  if (known == roots_.end() || known->second.id != params.root_id || known->second.chain.empty()) {
    return unavailable("the root " + params.root + " is currently unavailable");
  }
  return &known->second;
}

void Engine::on(Requested& event) {
  const http::Request& request = event.request;
  http_calls_[event.http_call] = {request.method == "POST" || request.path == "/nonce",
                                  request.method == "HEAD"};
  Reply reply = serve(event.http_call, request);
  if (!reply) {
    respond(event.http_call, Refusal(std::move(reply).error()));
  } else if (reply->has_value()) {
    respond(event.http_call, **std::move(reply));
  }
}

void Engine::on(RootKnown& event) {
  const std::string name = event.root.name;
  if (config_.root(name) == nullptr) return;
  for (const Member& member : event.root.members) {
    for (const acme::Method method : acme::all_methods) {
      differing_views_.try_emplace({member.name, std::string(acme::name(method))});
    }
  }
  const auto before = roots_.find(name);
  if (before == roots_.end() || before->second.chain.empty()) {
    timers_.set({Subject::resuming, 0}, now_.steady_ms);
  }
  roots_.insert_or_assign(name, std::move(event.root));
}

void Engine::on(Stamped& event) {
  const std::optional<CallOrigin> call_origin = take_call_origin(event.call);
  if (!call_origin) return;
  if (call_origin->subject != Subject::opening)
    return on_no(*call_origin, {"", 0, "unexpected response"});
  on_stamp(*call_origin, event);
}

void Engine::on(Validated& event) {
  const std::optional<CallOrigin> call_origin = take_call_origin(event.call);
  if (!call_origin) return;
  if (call_origin->subject != Subject::validation)
    return on_no(*call_origin, {"", 0, "unexpected response"});
  on_validation(*call_origin, std::move(event.result));
}

void Engine::on(Refused& event) {
  const std::optional<CallOrigin> call_origin = take_call_origin(event.call);
  if (call_origin) on_no(*call_origin, {"", event.code, shown_detail(event.reason), event.wait_s});
}

void Engine::on(Silent& event) {
  const std::optional<CallOrigin> call_origin = take_call_origin(event.call);
  // Why is the operator's business: it may name the node's address.
  if (call_origin) on_no(*call_origin, {"", 0, "no answer"});
}

void Engine::on(SignatureCreated& event) {
  const std::optional<CallOrigin> call_origin = take_call_origin(event.call);
  if (!call_origin) return;
  if (call_origin->subject != Subject::issuance)
    return on_no(*call_origin, {"", 0, "unexpected response"});
  on_signature(call_origin->number, event.signature);
}

void Engine::on(SigningFailed& event) {
  const std::optional<CallOrigin> call_origin = take_call_origin(event.call);
  if (!call_origin) return;
  if (call_origin->subject != Subject::issuance)
    return on_no(*call_origin, {"", 0, "unexpected response"});
  for (NodeFailure& response : event.nodes) {
    if (response.code != 0) continue;
    log(Log::Level::warning,
        "no signature: " + response.node + ": " + std::exchange(response.reason, {}));
  }
  on_no_signature(call_origin->number, std::move(event.nodes));
}

void Engine::on(ListsFetched& event) {
  if (config_.root(event.root) == nullptr || !event.entries) return;
  lists_[event.root] = std::move(event.entries);
  const auto known = roots_.find(event.root);
  if (known != roots_.end()) drop_what_is_listed(known->second);
}

void Engine::on(Tick& /*event*/) { wake_ms_.reset(); }

NodeCallId Engine::expect_answer(CallOrigin call_origin, std::uint64_t timeout_ms) {
  const NodeCallId call = ++last_number_;
  call_origins_.emplace(call, std::move(call_origin));
  timers_.set({Subject::call, call}, now_.steady_ms + timeout_ms + call_slack_ms);
  return call;
}

std::optional<CallOrigin> Engine::take_call_origin(NodeCallId call) {
  auto found = call_origins_.extract(call);
  if (found.empty()) return std::nullopt;
  timers_.cancel({Subject::call, call});
  return std::move(found.mapped());
}

void Engine::on_no(const CallOrigin& call_origin, NodeFailure response) {
  if (call_origin.subject == Subject::validation)
    return on_validation(call_origin, std::move(response));
  if (call_origin.subject == Subject::issuance) return on_no_signature(call_origin.number, {});
  const auto opening = openings_.find(call_origin.number);
  if (opening == openings_.end()) return;
  for (Stamper& stamper : opening->second.stampers) {
    if (stamper.member.key != call_origin.node) continue;
    response.node = stamper.member.name;
    stamper.last_failure = response;
  }
  advance_opening(call_origin.number);
}

void Engine::respond(HttpCallId http_call, const OrProblem<http::Answer>& answer) {
  auto open = http_calls_.extract(http_call);
  if (open.empty()) return;
  http::Answer out = answer ? *answer : problem_answer(answer.error());
  out.headers.emplace_back("Cache-Control", "no-store");
  out.headers.emplace_back("Link", "<" + config_.url + "/directory>;rel=\"index\"");
  if (open.mapped().needs_nonce) {
    out.headers.emplace_back("Replay-Nonce", nonces_.make(now_.steady_ms));
  }
  if (open.mapped().is_head && out.status == 204) out.status = 200;  // RFC 8555 section 7.2
  if (out.status == 401) out.headers.emplace_back("WWW-Authenticate", "JWS");
  answered_.insert(std::move(open));
  actions_.emplace_back(Respond{http_call, std::move(out)});
}

void Engine::log(Log::Level level, std::string_view text) {
  actions_.emplace_back(Log{level, shown_detail(text)});
}

}  // namespace quorate::front_end
