#include "sim/scenarios/acme/front_end_host.h"

#include <algorithm>
#include <deque>

#include "client/revocation/subscribers.h"
#include "sim/world/events.h"

namespace quorate::sim::orders {
namespace {

constexpr const char* front_name = "front";

constexpr const char* acme_toml = R"(version = 1
url = "https://acme.corp.example"
listen = "[::]:443"
tls = { certificate = "own.pem", key = "own.key" }
identity = "ca.corp.example"
[[root]]
name = "tls"
home = "client"
[[profile]]
name = "servers"
validity = "30d"
from = [{ root = "tls", profile = "acme" }]
)";

// It answers within 6 s, whatever the nodes do.
constexpr Time longest_request = 10 * second;

front_end::Root known_root(const Quorum& quorum) {
  const ceremony::EpochRecord& record = quorum.root();
  front_end::Root root{root_name, record.root_id(), quorum.issuer(), record.members.threshold, {},
                       {}};
  for (const ceremony::Member& member : record.members.members) {
    const acme::Identity key = member.identity.bytes();
    root.members.push_back({node_name(quorum.host_of(key)), key, true});
  }
  // The front end only hands the root's own certificate on, so it needs no signature here.
  const Bytes own =
      x509::to_be_signed(x509::RootCertificate{root.issuer.terms.validity}, root.issuer, Bytes{1});
  root.chain.push_back(x509::assemble(own, root.issuer.key, Bytes(64)));
  return root;
}

front_end::SigningFailed failure_of(front_end::AskId ask, const coordinator::Report& report) {
  front_end::SigningFailed failed{ask, {}};
  for (const coordinator::NodeReport& one : report.nodes) {
    if (one.conduct != coordinator::Conduct::answered &&
        one.conduct != coordinator::Conduct::not_asked)
      failed.nodes.push_back({one.name, one.code, one.reason, one.wait_s});
  }
  return failed;
}

}  // namespace

FrontEndHost::FrontEndHost(Scene& scene, Quorum& quorum, Oracle& oracle)
    : scene_(scene),
      quorum_(quorum),
      oracle_(oracle),
      disk_(front_name, scene.seed),
      entropy_(scene.seed, "front/entropy"),
      lies_(scene.seed, "acme/lies"),
      config_(front_end::parse_config(acme_toml, "acme.toml").value()),
      root_(known_root(quorum)) {
  start();
}

void FrontEndHost::start() {
  auto opened = front_end::Store::open("/", disk_);
  if (!opened)
    return scene_.violate("P5", "the front end does not start: " + opened.error().message);
  store_ = *std::move(opened);
  core_ = std::make_unique<front_end::Core>(config_, *store_, entropy_);
  tell(front_end::RootKnown{root_});
}

void FrontEndHost::stop() {
  ++boots_;
  disk_.stop();
  core_.reset();
  store_.reset();
  inbox_.clear();
}

void FrontEndHost::go_down() {
  scene_.say(front_name, "** power cut (" + std::string(name(next_cut_)) + ") **");
  ++scene_.tally.crashes;
  scene_.count("power cuts of front end");
  stop();
  disk_.power_cut(next_cut_);
  while (!calls_.empty()) answer_call(calls_.begin()->first, std::nullopt);
  later(downtime_, [this] { start(); });
}

void FrontEndHost::cut_power(std::uint64_t n, Cut cut, Time downtime) {
  if (!is_up()) return;
  next_cut_ = cut;
  downtime_ = downtime;
  if (n == 0) return go_down();
  disk_.crash_at(disk_.operations() + n);
}

void FrontEndHost::later(Time wait, Queue::Action action) {
  scene_.queue.in(wait, [this, boot = boots_, due = std::move(action)] {
    if (boot == boots_) due();
  });
}

// Events that come within a moment share a batch, and so a sync.
void FrontEndHost::tell(front_end::Event event) {
  if (inbox_.empty()) later(2 * millisecond, [this] { handle_inbox(); });
  inbox_.push_back(std::move(event));
}

void FrontEndHost::handle_inbox() {
  const std::vector<front_end::Action> actions =
      core_->handle({scene_.unix_s(), scene_.now_ms()}, std::exchange(inbox_, {}));
  if (disk_.is_down()) return go_down();
  for (const front_end::Action& action : actions)
    std::visit([this](const auto& one) { perform(one); }, action);
}

void FrontEndHost::request(http::Request what, Answered answered) {
  const front_end::CallId call = ++last_call_;
  calls_.emplace(call, std::move(answered));
  if (!is_up()) return answer_call(call, std::nullopt);
  later(longest_request, [this, call, path = what.path] {
    if (!calls_.contains(call)) return;
    scene_.violate("P5", "the front end never answers a request for " + path);
    answer_call(call, std::nullopt);
  });
  later(scene_.delay(),
        [this, event = front_end::Requested{call, std::move(what)}] { tell(event); });
}

void FrontEndHost::answer_call(front_end::CallId call, std::optional<http::Answer> answer) {
  auto open = calls_.extract(call);
  if (open.empty()) return scene_.violate("P5", "the front end answers a request twice");
  scene_.queue.in(scene_.delay(), [answered = std::move(open.mapped()), given = std::move(answer)] {
    answered(given);
  });
}

void FrontEndHost::perform(const front_end::Respond& action) {
  scene_.record(front_name, std::to_string(action.answer.status), bytes_of(action.answer.body));
  oracle_.reason_given("the front end", action.answer.body);
  answer_call(action.call, action.answer);
}

bool FrontEndHost::is_mute(Host host) const {
  return scene_.shape.conduct == Shape::Conduct::silent && scene_.shape.corrupt.contains(host);
}

front_end::Event FrontEndHost::event_of(front_end::AskId ask, Host host,
                                        const Quorum::Reply& reply) {
  if (!reply) return front_end::Silent{ask, "no connection"};
  const bool lies = scene_.shape.conduct == Shape::Conduct::lying &&
                    scene_.shape.corrupt.contains(host) && lies_.chance(one_in(2));
  if (const auto* stamped = std::get_if<node::Stamped>(&*reply)) {
    front_end::Stamped event{ask, Bytes(stamped->stamp.begin(), stamped->stamp.end()),
                             stamped->methods, stamped->views};
    const std::uint64_t lie = lies ? lies_.between(1, 4) : 0;
    if (lie == 1) event.stamp.front() ^= 1U;
    if (lie == 2) event.methods = 0;
    if (lie > 2) event.views = lie == 3 ? 0 : 1000;
    return event;
  }
  if (const auto* sighted = std::get_if<node::Sighted>(&*reply)) {
    front_end::Sighted event{ask, sighted->sighting};
    if (lies) event.sighting.signature.front() ^= 1U;
    return event;
  }
  const node::Refusal& refusal = std::get<node::Refused>(*reply).refusal;
  return front_end::Refused{ask, number(refusal.error.code), refusal.error.message, refusal.wait_s};
}

void FrontEndHost::perform(const front_end::AskStamp& action) {
  const Host host = quorum_.host_of(action.node);
  const Time wait = is_mute(host) ? action.timeout_ms * millisecond : scene_.delay();
  later(wait, [this, host, action] {
    Quorum::Reply reply;
    if (!is_mute(host)) reply = quorum_.ask(host, Caller::front_end, node::Stamp{action.terms});
    tell(event_of(action.ask, host, reply));
  });
}

void FrontEndHost::perform(const front_end::AskLook& action) {
  const Host host = quorum_.host_of(action.node);
  later(scene_.delay(), [this, host, action] {
    quorum_.look(host, Caller::front_end, {action.order, action.place, action.method},
                 [this, host, ask = action.ask, boot = boots_](const Quorum::Reply& reply) {
                   if (boot == boots_) tell(event_of(ask, host, reply));
                 });
  });
}

// The nodes sign within one event. The power may still fail before the core hears of it.
void FrontEndHost::perform(const front_end::AskSignature& action) {
  later(scene_.delay(), [this, action] {
    const front_end::Event event = gather_signature(action);
    const bool is_made = std::holds_alternative<front_end::SignatureMade>(event);
    later(is_made ? 4 * scene_.delay() : std::min(action.timeout_ms * millisecond, 6 * second),
          [this, event] { tell(event); });
  });
}

front_end::Event FrontEndHost::gather_signature(const front_end::AskSignature& ask) {
  const ceremony::EpochRecord& record = quorum_.root();
  coordinator::Task task{record, "sim", {}, ask.request_id, ask.to_be_signed};
  for (const ceremony::Member& member : record.members.members) {
    if (std::ranges::count(ask.witnesses, member.identity.bytes()) > 0)
      task.names.emplace(member.index, node_name(quorum_.host_of(member.identity.bytes())));
  }
  coordinator::Latencies latencies;
  auto core = coordinator::Coordinator::make(std::move(task), latencies).value();
  std::deque<coordinator::Event> events{coordinator::Start{}};
  const auto carry = [&](frost::Identifier index, node::Ask what) {
    const Host host = quorum_.host_of(record.members.find(index)->identity.bytes());
    const Quorum::Reply reply = quorum_.ask(host, Caller::front_end, std::move(what));
    events.push_back(reply ? signing_event(record, index, *reply)
                           : coordinator::Lost{index, "no connection"});
  };
  std::optional<std::uint64_t> wake_ms;
  for (std::uint64_t time_ms = 0;; events.pop_front()) {
    if (events.empty()) {
      time_ms = std::max(time_ms, std::exchange(wake_ms, {}).value_or(ask.timeout_ms));
      events.push_back(time_ms < ask.timeout_ms ? coordinator::Event(coordinator::Tick{})
                                                : coordinator::Deadline{});
    }
    for (const coordinator::Action& action : core.handle(time_ms, events.front())) {
      if (const auto* commit = std::get_if<coordinator::AskCommitments>(&action))
        carry(commit->node, node::Commit{record.root_id(), record.members.epoch, 1});
      if (const auto* sign = std::get_if<coordinator::AskToSign>(&action)) {
        carry(sign->node, node::SignAsk{ask.request, record.root_id(), record.members.epoch,
                                        sign->commitments});
      }
      if (const auto* wake = std::get_if<coordinator::WakeAt>(&action)) wake_ms = wake->time_ms;
      if (const auto* failed = std::get_if<coordinator::Failed>(&action))
        return failure_of(ask.ask, failed->report);
      if (const auto* done = std::get_if<coordinator::Finished>(&action)) {
        ++scene_.tally.signatures;
        oracle_.certificate_signed(
            ask.request, x509::assemble(ask.to_be_signed, root_.issuer.key, done->signature));
        return front_end::SignatureMade{ask.ask, done->signature};
      }
    }
  }
}

void FrontEndHost::perform(const front_end::FetchLists& action) {
  tell(front_end::ListsFetched{action.root, std::make_shared<const revocation::Entries>(list_)});
}

void FrontEndHost::perform(const front_end::WakeAt& action) {
  const Time due = std::max(action.steady_ms * millisecond, scene_.queue.now());
  later(due - scene_.queue.now(), [this, wake = ++wakes_] {
    if (wake == wakes_) tell(front_end::Tick{});
  });
}

void FrontEndHost::perform(const front_end::Log& action) {
  scene_.say(front_name, action.text);
  oracle_.reason_given("the front end's log", action.text);
}

std::size_t FrontEndHost::run_timer() {
  http::Request get;
  get.method = "GET";
  get.path = get.target = "/revocations/" + std::string(root_name);
  get.peer = "10.0.0.9";
  std::string body;
  bool is_answered = false;
  request(std::move(get), [&](const std::optional<http::Answer>& answer) {
    is_answered = true;
    if (answer) body = answer->body;
  });
  scene_.run_until([&] { return is_answered; });
  const std::vector<Bytes> waiting = trust::decode_waiting(body).value_or(std::vector<Bytes>());
  for (const Bytes& one : waiting) (void)enter_revocation(one);
  return waiting.size();
}

bool FrontEndHost::enter_revocation(ByteView request) {
  const auto entry = trust::entry_for_subscriber(request, root_name, root_.issuer, scene_.unix_s());
  scene_.say("timer", entry ? "enters " + entry->value : "passes over: " + entry.error().message);
  if (!entry) return false;
  scene_.record("timer", "entry", bytes_of(entry->value));
  list_.add(*entry, {}, revocation::Entries::Age::newest);
  oracle_.revocation_entered(entry->value);
  return true;
}

}  // namespace quorate::sim::orders
