#include "sim/scenarios/acme/front_end_host.h"

#include <algorithm>

#include "client/revocation/subscribers.h"

namespace quorate::sim::orders {
namespace {

constexpr const char* acme_toml = R"(version = 1
url = "https://acme.corp.example"
listen = "[::]:443"
tls = { certificate = "own.pem", key = "own.key" }
identity = "ca.corp.example"
[[root]]
name = "acme-ca"
home = "client"
[[profile]]
name = "servers"
validity = "30d"
from = [{ root = "acme-ca", profile = "acme" }]
)";

// It answers within 6 s, whatever the nodes do.
constexpr Time longest_request = 10 * second;

front_end::Root known_root(const Cluster& cluster) {
  const EpochRecord& record = cluster.newest(root_name);
  front_end::Root root{root_name,
                       record.root_id(),
                       x509::Issuer::of(record.public_key(), record.terms).value(),
                       record.members.threshold,
                       {},
                       {}};
  for (const Host host : cluster.members_of(record))
    root.members.push_back({cluster.name_of(host), cluster.identity(host).bytes(), true});
  // The front end only hands the root's own certificate on, so it needs no signature here.
  const Bytes own =
      x509::to_be_signed(x509::RootCertificate{root.issuer.terms.validity}, root.issuer, Bytes{1});
  root.chain.push_back(x509::assemble(own, root.issuer.key, Bytes(64)));
  return root;
}

Host host_of(const Cluster& cluster, const acme::Identity& key) {
  return cluster.host_of(ed25519::Point::parse(key).value());
}

front_end::SigningFailed failure_of(front_end::NodeCallId call, const signing::Report& report) {
  front_end::SigningFailed failed{call, {}};
  for (const signing::NodeReport& node_report : report.nodes) {
    if (node_report.status != signing::SignerStatus::answered &&
        node_report.status != signing::SignerStatus::not_asked)
      failed.nodes.push_back(
          {node_report.name, node_report.code, node_report.reason, node_report.wait_s});
  }
  return failed;
}

}  // namespace

FrontEndHost::FrontEndHost(Cluster& cluster, const Shape& shape, Validations& validations,
                           Oracle& oracle)
    : cluster_(cluster),
      shape_(shape),
      validations_(validations),
      oracle_(oracle),
      disk_(front_name, cluster.seed),
      entropy_(cluster.seed, "front/entropy"),
      lies_(cluster.seed, "acme/lies"),
      config_(front_end::parse_config(acme_toml, "acme.toml").value()),
      root_(known_root(cluster)) {
  start();
}

void FrontEndHost::start() {
  auto opened = front_end::Store::open("/", disk_);
  if (!opened)
    return cluster_.violate("P5", "the front end does not start: " + opened.error().message);
  store_ = *std::move(opened);
  core_ = std::make_unique<front_end::Core>(config_, *store_, entropy_);
  tell(front_end::RootKnown{root_});
}

void FrontEndHost::set_idle(bool is_idle) {
  is_idle_ = is_idle;
  if (!is_idle && is_up()) tell(front_end::Tick{});
}

void FrontEndHost::learn_root() {
  root_ = known_root(cluster_);
  if (is_up()) tell(front_end::RootKnown{root_});
}

void FrontEndHost::stop() {
  ++boots_;
  disk_.stop();
  core_.reset();
  store_.reset();
  inbox_.clear();
}

void FrontEndHost::go_down() {
  cluster_.say(front_name, "** power cut (" + std::string(name(next_cut_)) + ") **");
  cluster_.count("power cuts of front end");
  stop();
  disk_.power_cut(next_cut_);
  while (!http_calls_.empty()) answer_call(http_calls_.begin()->first, std::nullopt);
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
  cluster_.world.queue.in(wait, [this, boot = boots_, due = std::move(action)] {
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
      core_->handle({cluster_.now_s(), cluster_.now() / millisecond}, std::exchange(inbox_, {}));
  if (disk_.is_down()) return go_down();
  for (const front_end::Action& action : actions)
    std::visit([this](const auto& step) { perform(step); }, action);
}

void FrontEndHost::request(http::Request http_request, Answered answered) {
  const front_end::HttpCallId http_call = ++last_call_;
  http_calls_.emplace(http_call, std::move(answered));
  if (!is_up()) return answer_call(http_call, std::nullopt);
  later(longest_request, [this, http_call, path = http_request.path] {
    if (!http_calls_.contains(http_call)) return;
    cluster_.violate("P5", "the front end never answers a request for " + path);
    answer_call(http_call, std::nullopt);
  });
  later(validations_.delay(),
        [this, event = front_end::Requested{http_call, std::move(http_request)}] { tell(event); });
}

void FrontEndHost::answer_call(front_end::HttpCallId http_call,
                               std::optional<http::Answer> answer) {
  auto open = http_calls_.extract(http_call);
  if (open.empty()) return cluster_.violate("P5", "the front end answers a request twice");
  cluster_.world.queue.in(validations_.delay(), [answered = std::move(open.mapped()),
                                                 given = std::move(answer)] { answered(given); });
}

void FrontEndHost::perform(const front_end::Respond& action) {
  cluster_.world.trace.event(cluster_.now(), front_name, std::to_string(action.answer.status),
                             bytes_of(action.answer.body));
  oracle_.reason_given("the front end", action.answer.body);
  answer_call(action.http_call, action.answer);
}

bool FrontEndHost::is_mute(Host host) const {
  return shape_.conduct == Shape::Conduct::silent && shape_.corrupt.contains(host);
}

front_end::Event FrontEndHost::event_of(front_end::NodeCallId call, Host host,
                                        const Cluster::Reply& reply) {
  if (!reply) return front_end::Silent{call, "no connection"};
  const bool lies = shape_.conduct == Shape::Conduct::lying && shape_.corrupt.contains(host) &&
                    lies_.chance(one_in(2));
  if (const auto* stamped = std::get_if<node::Stamped>(&*reply)) {
    front_end::Stamped event{call, Bytes(stamped->stamp.begin(), stamped->stamp.end()),
                             stamped->methods, stamped->views};
    const std::uint64_t lie = lies ? lies_.between(1, 4) : 0;
    if (lie == 1) event.stamp.front() ^= 1U;
    if (lie == 2) event.methods = 0;
    if (lie > 2) event.views = lie == 3 ? 0 : 1000;
    return event;
  }
  if (const auto* passed = std::get_if<node::Validated>(&*reply)) {
    front_end::Validated event{call, passed->result};
    if (lies) event.result.signature.front() ^= 1U;
    return event;
  }
  const node::Refusal& refusal = std::get<node::Refused>(*reply).refusal;
  return front_end::Refused{call, number(refusal.error.code), refusal.error.message,
                            refusal.wait_s};
}

void FrontEndHost::perform(const front_end::RequestStamp& action) {
  const Host host = host_of(cluster_, action.node);
  const auto answered = [this, host, call = action.call,
                         boot = boots_](const Cluster::Reply& reply) {
    if (boot == boots_) tell(event_of(call, host, reply));
  };
  if (is_mute(host)) return later(action.timeout_ms * millisecond, [answered] { answered({}); });
  cluster_.send(host, front_name, node::Stamp{action.terms}, answered);
}

void FrontEndHost::perform(const front_end::RequestValidation& action) {
  const Host host = host_of(cluster_, action.node);
  validations_.validation(
      host, front_name, {action.order, action.name_index, action.method},
      [this, host, call = action.call, boot = boots_](const Cluster::Reply& reply) {
        if (boot == boots_) tell(event_of(call, host, reply));
      });
}

// The power may fail at any time before the core hears of the end.
void FrontEndHost::perform(const front_end::RequestSignature& action) {
  cluster_.world.fibers.start([this, action, boot = boots_] {
    Hosts validators;
    for (const acme::Identity& key : action.validators) validators.insert(host_of(cluster_, key));
    const auto carry = [&](Host host, const node::Call& rpc) {
      return boot == boots_ ? cluster_.call(host, front_name, rpc) : std::nullopt;
    };
    const EpochRecord root = cluster_.newest(root_name);
    const auto signature =
        cluster_.sign(root, action.request, action.to_be_signed, carry, validators);
    if (signature) {
      oracle_.certificate_signed(action.request,
                                 x509::assemble(action.to_be_signed, root_.issuer.key, *signature));
    }
    cluster_.pass(signature ? 4 * validations_.delay() : second);
    if (boot != boots_) return;
    tell(signature ? front_end::Event(front_end::SignatureCreated{action.call, *signature})
                   : failure_of(action.call, signature.error()));
  });
}

void FrontEndHost::perform(const front_end::FetchLists& action) {
  tell(front_end::ListsFetched{action.root, std::make_shared<const statement::Entries>(list_)});
}

void FrontEndHost::perform(const front_end::WakeAt& action) {
  const Time due = std::max(action.steady_ms * millisecond, cluster_.now());
  later(due - cluster_.now(), [this, wake = ++wakes_] {
    if (wake == wakes_ && !is_idle_) tell(front_end::Tick{});
  });
}

void FrontEndHost::perform(const front_end::Log& action) {
  cluster_.say(front_name, action.text);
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
  cluster_.wait_until([&] { return is_answered; });
  const std::vector<Bytes> waiting =
      revocation::decode_waiting(body).value_or(std::vector<Bytes>());
  for (const Bytes& revocation : waiting) (void)enter_revocation(revocation);
  return waiting.size();
}

bool FrontEndHost::enter_revocation(ByteView request) {
  const auto entry =
      revocation::entry_for_subscriber(request, root_name, root_.issuer, cluster_.now_s());
  cluster_.say("timer", entry ? "enters " + entry->value : "passes over: " + entry.error().message);
  if (!entry) return false;
  list_.add(*entry, {}, statement::Entries::Age::newest);
  oracle_.revocation_entered(entry->value);
  return true;
}

void Validations::validation(Host host, const char* client, const node::Validate& rpc,
                             NodeHost::Answered ended) {
  const Result<acme::Order> decoded = acme::decode_order(rpc.order);  // it may have no stamp
  if (!decoded) return cluster_.world.queue.in(0, [ended] { ended(std::nullopt); });
  const acme::Order& order = *decoded;
  const acme::OrderId id = acme::order_id(order);
  const std::uint64_t tag = ++last_tag_;
  validations_.emplace(
      tag, OpenValidation{{host, id, rpc.name_index, order.terms.names.at(rpc.name_index),
                           order.terms.account, acme::token(id, rpc.name_index)},
                          order.terms,
                          std::move(ended)});
  const std::optional<Time> delay = cluster_.way_to(host);
  if (!delay) return cluster_.world.queue.in(second, [this, tag] { end(tag, std::nullopt); });
  const node::ClientCall incoming{cluster_.person(client).key.public_key(), rpc,
                                  encoding::Protocol::v3, tag};
  cluster_.world.queue.in(*delay, [this, incoming] {
    carry_on(incoming.tag, [&](node::Core& core, const node::Now& now) {
      return core.handle_acme(incoming, now);
    });
  });
}

void Validations::end(std::uint64_t tag, const Cluster::Reply& answer) {
  const auto extracted = validations_.extract(tag);
  if (extracted.empty()) return;
  const OpenValidation& open = extracted.mapped();
  const std::string& actor = cluster_.name_of(open.looking.node);
  if (const auto* refused = answer ? std::get_if<node::Refused>(&*answer) : nullptr) {
    cluster_.say(actor, "refuses: " + refused->refusal.error.message);
    oracle_.reason_given(actor, refused->refusal.error.message);
  } else if (answer) {
    cluster_.say(actor, "sees " + x509::text(open.looking.name));
  }
  oracle_.validation_ended(open.looking, open.terms);
  open.ended(answer);
}

// The actions are taken after each call into the core, so all probes belong to this validation.
void Validations::carry_on(
    std::uint64_t tag,
    const std::function<Cluster::Reply(node::Core&, const node::Now&)>& http_call) {
  if (!validations_.contains(tag)) return;
  OpenValidation& open = validations_.at(tag);
  Cluster::Reply refused;
  node::ValidationActions actions;
  NodeHost& host = cluster_.node(open.looking.node);
  open.process = host.run(open.process, [&](NodeProcess& process, ProcessId, const node::Now& now) {
    refused = http_call(process.core(), now);
    actions = process.core().take_validation_actions();
  });
  if (open.process == no_process) return end(tag, std::nullopt);
  if (refused) return end(tag, refused);
  for (const node::ProbeToSend& sent : actions.probes) {
    cluster_.world.trace.event(cluster_.now(), host.name(), "probe", prober::encode(sent.probe));
    oracle_.probe_sent(open.looking, sent.probe);
    Result<Bytes> answer = fail(Code::expired, "no answer");
    if (const auto response = internet_.answer(open.looking, sent.probe))
      answer = prober::encode(*response);
    cluster_.world.queue.in(answer ? delay() : sent.wait_ms * millisecond,
                            [this, tag, ticket = sent.ticket, answer] {
                              carry_on(tag, [&](node::Core& core, const node::Now& now) {
                                core.probed(ticket, answer, now);
                                return Cluster::Reply();
                              });
                            });
  }
  for (const node::EndedValidation& over : actions.ended) end(over.tag, node::answer_of(over));
}

}  // namespace quorate::sim::orders
