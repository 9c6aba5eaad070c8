#include "sim/availability/requests.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "client/signing/commitment_cache.h"
#include "crypto/base/invariant.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/signing_session.h"
#include "sim/world/client_host.h"
#include "sim/world/disk.h"
#include "sim/world/process.h"
#include "sim/world/setting.h"
#include "sim/world/token.h"
#include "sim/world/world.h"

namespace quorate::sim::availability {

// The nodes of one choice: real cores with a root that they made together, each over a simulated
// disk and token. Asked one thing at a time; how long it takes, and who is there to be asked, is
// the business of requests.h.
//
// One at a time in a process, as SQLite's random numbers are the process's.

class Cores {
 public:
  // Runs the ceremony.
  static Result<std::unique_ptr<Cores>> make(const Quorum& quorum, Seed seed);
  virtual ~Cores() = default;

  virtual const ceremony::EpochRecord& record() const = 0;
  virtual frost::Identifier member(std::size_t node) const = 0;
  virtual std::size_t node_of(frost::Identifier member) const = 0;
  // A new request with its evidence, which every node's policy allows.
  virtual Request request(std::uint64_t now_ms) = 0;
  virtual signing::Task task(const Request& request) const = 0;

  virtual void set_token(std::size_t node, bool is_there) = 0;
  virtual signing::Event commitments(std::size_t node, std::uint32_t count,
                                     std::uint64_t now_ms) = 0;
  // A node that lies adds one to its partial signature.
  virtual signing::Event partial(std::size_t node, const Request& request,
                                 const std::vector<frost::EncodedCommitment>& session,
                                 std::uint64_t now_ms) = 0;
};

namespace {

using signing::Coordinator;

constexpr std::uint32_t pairs_kept = 16;
constexpr Time between_runs = 20 * minute;  // pairs expire, limits of nodes forget
constexpr Time longest_run = 400 * day;

bool answers(Reach reach) { return reach == Reach::up || reach == Reach::no_token; }

constexpr Time for_ever = ~Time{0};

// One node: what lasts, and the core over it.
class Host {
 public:
  Host(const std::string& name, Seed seed)
      : entropy_(seed, name + "/entropy"),
        disk_(name, seed),
        token_(name, seed, Card::fresh(entropy_)),
        identity_(ed25519::SigningKey::draw(entropy_)),
        cosigner_(ed25519::SigningKey::draw(entropy_)),
        process_({config_, "/node.db", disk_, token_, entropy_, identity_, cosigner_}) {}
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host() = default;

  Status start(const Setting& setting, const std::string& name, const node::Now& now) {
    QUORATE_TRY(config_, config::parse(setting.node_toml(name), "node.toml"));
    return process_.start(setting.policy(), now);
  }
  node::Answer call(const ed25519::Point& client, node::Call rpc, const node::Now& now) {
    std::optional<node::Answer> answer = process_.call(client, std::move(rpc), now);
    QUORATE_INVARIANT(answer.has_value());  // nobody here comes with an identity provider's token
    return *std::move(answer);
  }
  const ed25519::SigningKey& identity() const { return identity_; }
  SimToken& token() { return token_; }

 private:
  StreamEntropy entropy_;
  Disk disk_;
  SimToken token_;
  ed25519::SigningKey identity_;
  ed25519::SigningKey cosigner_;
  config::NodeConfig config_;
  NodeProcess process_;
};

node::Now now_at(std::uint64_t now_ms) {
  return {now_ms, {static_cast<std::int64_t>(now_ms - std::uint64_t{begin_of_time_s} * 1000), 0}};
}

class RealCores final : public Cores {
 public:
  RealCores(const Quorum& quorum, Seed seed)
      : quorum_(&quorum),
        entropy_(seed, "availability/client"),
        client_(ed25519::SigningKey::draw(entropy_)),
        setting_(seed, names(quorum.nodes.size()), {client_.public_key()}) {
    for (const std::string& name : setting_.nodes()) {
      hosts_.push_back(std::make_unique<Host>(name, seed));
    }
  }

  Status begin() {
    const std::uint64_t now_ms = std::uint64_t{begin_of_time_s} * 1000;
    std::map<std::string, ed25519::Point> members;
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
      QUORATE_CHECK(hosts_[i]->start(setting_, setting_.nodes()[i], now_at(now_ms)));
      members.emplace(setting_.nodes()[i], hosts_[i]->identity().public_key());
    }
    ceremony::Plan plan =
        setting_.propose("files", "file", quorum_->threshold, members, now_ms / 1000);
    return lead(std::move(plan), now_ms);
  }

  const ceremony::EpochRecord& record() const override { return *record_; }
  frost::Identifier member(std::size_t node) const override { return members_[node]; }
  std::size_t node_of(frost::Identifier member) const override { return indexes_.at(member); }

  Request request(std::uint64_t now_ms) override {
    const std::uint64_t now_s = now_ms / 1000;
    return setting_.request(++requests_, *record_, setting_.file(*record_, now_s),
                            setting_.requester(), 0, now_s);
  }
  signing::Task task(const Request& request) const override {
    signing::Task task{
        *record_, "sim", {}, statement::request_id(request.statement), request.to_be_signed};
    for (std::size_t i = 0; i < members_.size(); ++i) {
      task.names.emplace(members_[i], setting_.nodes()[i]);
    }
    return task;
  }

  void set_token(std::size_t node, bool is_there) override {
    hosts_[node]->token().fail_until(is_there ? 0 : for_ever, custody::State::absent);
  }

  signing::Event commitments(std::size_t node, std::uint32_t count, std::uint64_t now_ms) override {
    return call(node, node::Commit{record_->root_id(), record_->members.epoch, count}, now_ms);
  }
  signing::Event partial(std::size_t node, const Request& request,
                         const std::vector<frost::EncodedCommitment>& session,
                         std::uint64_t now_ms) override {
    signing::Event event = call(
        node, node::SignCall{request.bytes, record_->root_id(), record_->members.epoch, session},
        now_ms);
    auto* arrived = std::get_if<signing::PartialArrived>(&event);
    if (arrived != nullptr && quorum_->nodes[node].lies) spoil(*arrived, node);
    return event;
  }

 private:
  // The nodes' own names: an operator's may hold what no node.toml would.
  static std::vector<std::string> names(std::size_t count) {
    std::vector<std::string> made;
    for (std::size_t i = 0; i < count; ++i) made.push_back("node-" + std::to_string(i + 1));
    return made;
  }

  Status lead(ceremony::Plan plan, std::uint64_t now_ms) {
    std::map<frost::Identifier, std::size_t> indexes;
    for (const auto& [member, name] : plan.names) {
      for (std::size_t i = 0; i < hosts_.size(); ++i) {
        if (setting_.nodes()[i] == name) indexes.emplace(member, i);
      }
    }
    QUORATE_TRY(ceremony::Leader leader, ceremony::Leader::make(std::move(plan)));
    std::deque<ceremony::Action> todo;
    for (ceremony::Action& action : leader.handle(now_ms, ceremony::Start{}))
      todo.push_back(action);
    while (!todo.empty()) {
      const ceremony::Action action = std::move(todo.front());
      todo.pop_front();
      if (const auto* finished = std::get_if<ceremony::Finished>(&action)) {
        record_ = finished->record;
        indexes_ = std::move(indexes);
        for (const auto& [member, index] : indexes_) members_.push_back(member);
        for (const auto& [member, index] : indexes_) members_[index] = member;
        return Done{};
      }
      if (const auto* failed = std::get_if<ceremony::Failed>(&action)) {
        Error error = failed->report.error;
        return Unexpected(std::move(error));
      }
      const auto* send = std::get_if<ceremony::Send>(&action);
      if (send == nullptr) continue;  // progress, and waking up: nobody waits here
      const node::Answer answer =
          hosts_[indexes.at(send->member)]->call(client_.public_key(), send->call, now_at(now_ms));
      const ceremony::Event event = ceremony_event(send->member, answer);
      for (ceremony::Action& next : leader.handle(now_ms, event)) {
        todo.push_back(std::move(next));
      }
    }
    return fail(Code::internal, "the ceremony ended with nothing");
  }

  signing::Event call(std::size_t node, node::Call rpc, std::uint64_t now_ms) {
    const node::Answer answer =
        hosts_[node]->call(client_.public_key(), std::move(rpc), now_at(now_ms));
    return signing_event(*record_, members_[node], answer);
  }

  void spoil(signing::PartialArrived& arrived, std::size_t node) const {
    Result<ceremony::PartialBody> body = ceremony::decode_partial(arrived.partial.body);
    QUORATE_INVARIANT(body.has_value());
    body->partial.value = body->partial.value + ed25519::Scalar::of(1);
    const Bytes bytes = ceremony::encode(*body);
    arrived.partial = {bytes,
                       encoding::sign(hosts_[node]->identity(), ceremony::partial_label, bytes)};
  }

  const Quorum* quorum_;
  StreamEntropy entropy_;
  ed25519::SigningKey client_;
  Setting setting_;
  std::vector<std::unique_ptr<Host>> hosts_;
  std::optional<ceremony::EpochRecord> record_;
  std::vector<frost::Identifier> members_;  // by node
  std::map<frost::Identifier, std::size_t> indexes_;
  std::uint64_t requests_ = 0;
};

}  // namespace

class Requests::Stage {
 public:
  Stage(const Quorum& quorum, Seed seed, std::unique_ptr<Cores> cores)
      : quorum_(quorum), cores_(std::move(cores)) {
    for (const Node& node : quorum.nodes) {
      peers_.push_back({{}, false, false, 0, {}, Stream(seed, "requests/" + node.name)});
    }
  }

  Result<std::vector<Answered>> run(const Plan& plan);
  std::uint64_t count() const { return requests_; }

 private:
  struct Job;
  struct Waiting {
    std::shared_ptr<Job> job;
    std::vector<frost::EncodedCommitment> session;
  };
  struct Peer {
    Condition condition;
    bool is_lost;  // the client knows that there is no connection
    bool is_busy;
    std::uint64_t generation;  // of the connection: what was under way on an earlier one is gone
    std::vector<Waiting> waiting;
    Stream jitter;
  };
  struct Job {
    Coordinator coordinator;
    std::unique_ptr<signing::Latencies> own_latencies;  // of a command
    Request request;
    Time began;
    std::size_t place;
    std::uint64_t wake = 0;
    bool is_over = false;
    std::vector<bool> is_connected;  // of a command
  };
  using JobRef = std::shared_ptr<Job>;

  std::uint64_t now_ms() const {
    return std::uint64_t{begin_of_time_s} * 1000 + 1000 + queue_.now() / millisecond;
  }
  void settle(const Conditions& conditions);
  void turn(const Conditions& conditions);
  void lose(std::size_t node);
  void regain(std::size_t node);
  void top_up(std::size_t node);
  void begin(std::size_t index);
  void tell(const JobRef& job, const signing::Event& event);
  void perform(const JobRef& job, const signing::Action& action);
  void send(const JobRef& job, std::size_t node, std::vector<frost::EncodedCommitment> session);
  void serve(std::size_t node);
  void reply(const JobRef& job, std::size_t node, signing::Event event);
  void end(const JobRef& job, Answered answered);
  Time slowed(std::size_t node, Time time) const {
    return peers_[node].condition.is_slow ? time * quorum_.nodes[node].slow->factor : time;
  }
  bool keeps_connections() const { return quorum_.load.client == Client::gateway; }

  const Quorum& quorum_;
  std::unique_ptr<Cores> cores_;
  Queue queue_;
  std::vector<Peer> peers_;
  signing::Latencies latencies_;
  signing::CommitmentCache cache_;
  std::set<frost::Identifier> blamed_;  // of a gateway: asked last from then on
  std::vector<JobRef> open_;
  std::vector<Answered> answered_;
  std::uint64_t requests_ = 0;
  bool is_forged_ = false;
};

Result<std::vector<Answered>> Requests::Stage::run(const Plan& plan) {
  const Time start = queue_.now() + between_runs;
  answered_.assign(plan.arrivals.size(), {});
  open_.clear();
  queue_.at(start, [this, &plan] { settle(plan.before); });
  for (const Turn& planned : plan.turns) {
    queue_.at(start + planned.at, [this, &planned] { turn(planned.conditions); });
  }
  for (std::size_t index = 0; index < plan.arrivals.size(); ++index) {
    queue_.at(start + plan.arrivals[index], [this, index] { begin(index); });
  }
  while (!queue_.is_empty()) queue_.run_next(start + longest_run);
  QUORATE_INVARIANT(open_.empty());  // the deadlines saw to that
  if (is_forged_) return fail(Code::internal, "the coordinator ended with a wrong signature");
  return std::move(answered_);
}

// As if it had been so for long.
void Requests::Stage::settle(const Conditions& conditions) {
  for (std::size_t node = 0; node < peers_.size(); ++node) {
    Peer& peer = peers_[node];
    peer.condition = conditions[node];
    peer.is_lost = !answers(peer.condition.reach);
    peer.is_busy = false;
    ++peer.generation;
    peer.waiting.clear();
    cores_->set_token(node, peer.condition.reach != Reach::no_token);
    top_up(node);
  }
}

void Requests::Stage::turn(const Conditions& conditions) {
  for (std::size_t node = 0; node < peers_.size(); ++node) {
    Peer& peer = peers_[node];
    const Reach before = std::exchange(peer.condition, conditions[node]).reach;
    const Reach after = conditions[node].reach;
    cores_->set_token(node, after != Reach::no_token);
    if (answers(before) == answers(after)) continue;
    const std::uint64_t generation = ++peer.generation;
    peer.is_busy = false;
    peer.waiting.clear();
    const auto later = [this, node, generation](Time delay, void (Stage::*what)(std::size_t)) {
      queue_.in(delay, [this, node, generation, what] {
        if (peers_[node].generation == generation) (this->*what)(node);
      });
    };
    if (answers(after)) {
      // Its old connection ended with it, at the latest now.
      later(quorum_.nodes[node].rtt, &Stage::lose);
      later(return_noticed + 2 * quorum_.nodes[node].rtt, &Stage::regain);
    } else {
      later(after == Reach::closed ? quorum_.nodes[node].rtt / 2 : silence_noticed, &Stage::lose);
    }
  }
}

void Requests::Stage::lose(std::size_t node) {
  if (std::exchange(peers_[node].is_lost, true)) return;
  const std::vector<JobRef> jobs = open_;
  for (const JobRef& job : jobs) tell(job, signing::Lost{cores_->member(node), "it is gone"});
}

void Requests::Stage::regain(std::size_t node) {
  peers_[node].is_lost = false;
  const std::vector<JobRef> jobs = open_;
  for (const JobRef& job : jobs) tell(job, signing::Reconnected{cores_->member(node)});
}

// A gateway keeps pairs ahead, and asks for more beside its requests.
void Requests::Stage::top_up(std::size_t node) {
  if (!keeps_connections() || peers_[node].is_lost || !answers(peers_[node].condition.reach)) {
    return;
  }
  const ceremony::EpochRecord& record = cores_->record();
  const ed25519::Point& identity = record.members.find(cores_->member(node))->identity;
  const std::size_t cached = cache_.count(now_ms(), record.root_id(), identity);
  if (cached >= pairs_kept / 2) return;
  const signing::Event response = cores_->commitments(node, pairs_kept, now_ms());
  if (const auto* fresh = std::get_if<signing::CommitmentsArrived>(&response)) {
    cache_.put(now_ms(), record.root_id(), record.members.epoch, identity, fresh->fresh);
  }
}

void Requests::Stage::begin(std::size_t index) {
  ++requests_;
  Request request = cores_->request(now_ms());
  auto own = std::make_unique<signing::Latencies>();
  signing::Task task = cores_->task(request);
  if (keeps_connections()) task.blamed = blamed_;
  Result<Coordinator> result =
      Coordinator::make(std::move(task), keeps_connections() ? latencies_ : *own);
  QUORATE_INVARIANT(result.has_value());  // the record came out of a ceremony
  const JobRef job = std::make_shared<Job>(Job{
      *std::move(result), std::move(own), std::move(request), queue_.now(), index, 0, false, {}});
  job->is_connected.assign(peers_.size(), keeps_connections());
  open_.push_back(job);
  queue_.in(quorum_.load.deadline, [this, job] { tell(job, signing::Deadline{}); });

  signing::Start start;
  if (keeps_connections()) {
    for (std::size_t node = 0; node < peers_.size(); ++node) top_up(node);
    start.cached = cache_.take(now_ms(), cores_->record());
  }
  for (std::size_t node = 0; node < peers_.size(); ++node) {
    if (peers_[node].is_lost) start.cached.erase(cores_->member(node));
  }
  tell(job, start);
  for (std::size_t node = 0; node < peers_.size(); ++node) {
    if (peers_[node].is_lost) tell(job, signing::Lost{cores_->member(node), "it is gone"});
  }
}

void Requests::Stage::tell(const JobRef& job, const signing::Event& event) {
  if (job->is_over) return;
  for (const signing::Action& action : job->coordinator.handle(now_ms(), event)) {
    perform(job, action);
  }
}

void Requests::Stage::perform(const JobRef& job, const signing::Action& action) {
  if (const auto* call = std::get_if<signing::RequestCommitments>(&action)) {
    send(job, cores_->node_of(call->node), {});
  } else if (const auto* sign = std::get_if<signing::RequestPartial>(&action)) {
    send(job, cores_->node_of(sign->node), sign->commitments);
  } else if (const auto* wake = std::get_if<signing::WakeAt>(&action)) {
    const std::uint64_t number = ++job->wake;
    const Time delay = wake->time_ms > now_ms() ? (wake->time_ms - now_ms()) * millisecond : 0;
    queue_.in(delay, [this, job, number] {
      if (number == job->wake) tell(job, signing::Tick{});
    });
  } else if (const auto* finished = std::get_if<signing::Finished>(&action)) {
    is_forged_ = is_forged_ || !ed25519::verifies(cores_->record().group_key(),
                                                  job->request.to_be_signed, finished->signature);
    for (const signing::NodeReport& node : finished->nodes) {
      if (node.status == signing::SignerStatus::lied) blamed_.insert(node.node);
    }
    end(job, {true, queue_.now() - job->began, job->coordinator.sessions()});
  } else if (const auto* failed = std::get_if<signing::Failed>(&action)) {
    end(job,
        {false, queue_.now() - job->began, job->coordinator.sessions(), failed->report.summary()});
  }
}

void Requests::Stage::end(const JobRef& job, Answered answered) {
  job->is_over = true;
  answered_[job->place] = std::move(answered);
  if (keeps_connections()) cache_.give_back(cores_->record(), job->coordinator.leftovers());
  open_.erase(std::find(open_.begin(), open_.end(), job));
}

// Without a session: an ask for commitments.
void Requests::Stage::send(const JobRef& job, std::size_t node,
                           std::vector<frost::EncodedCommitment> session) {
  Peer& peer = peers_[node];
  if (peer.is_lost) return;  // the driver drops what it has no connection for
  Time delay = slowed(node, quorum_.nodes[node].rtt / 2);
  if (!job->is_connected[node]) {
    job->is_connected[node] = true;
    delay += slowed(node, 2 * quorum_.nodes[node].rtt);  // TCP and TLS
  }
  queue_.in(delay, [this, job, node, session = std::move(session),
                    generation = peer.generation]() mutable {
    Peer& remote = peers_[node];
    if (remote.generation != generation || !answers(remote.condition.reach)) return;
    if (session.empty()) {
      reply(job, node, cores_->commitments(node, 1, now_ms()));
    } else {
      remote.waiting.push_back({job, std::move(session)});
      serve(node);
    }
  });
}

// Everything that waits shares one sync of the disk.
void Requests::Stage::serve(std::size_t node) {
  Peer& peer = peers_[node];
  if (peer.is_busy || peer.waiting.empty()) return;
  peer.is_busy = true;
  const std::vector<Waiting> batch = std::exchange(peer.waiting, {});
  std::vector<std::pair<JobRef, signing::Event>> done;
  Time time = 0;
  for (const Waiting& waiting : batch) {
    done.emplace_back(waiting.job,
                      cores_->partial(node, waiting.job->request, waiting.session, now_ms()));
    if (std::holds_alternative<signing::PartialArrived>(done.back().second)) {
      time += quorum_.nodes[node].sign;
    }
  }
  if (time > 0) time += quorum_.nodes[node].fsync;
  queue_.in(slowed(node, time), [this, node, done = std::move(done), generation = peer.generation] {
    Peer& remote = peers_[node];
    if (remote.generation != generation) return;
    remote.is_busy = false;
    for (const auto& [job, event] : done) reply(job, node, event);
    serve(node);
  });
}

void Requests::Stage::reply(const JobRef& job, std::size_t node, signing::Event event) {
  Peer& peer = peers_[node];
  const Node& plan = quorum_.nodes[node];
  const Time jitter = plan.jitter == 0 ? 0 : peer.jitter.exponential(plan.jitter);
  queue_.in(slowed(node, plan.rtt - plan.rtt / 2 + jitter),
            [this, job, node, event = std::move(event)] {
              if (!peers_[node].is_lost) tell(job, event);
            });
}

Requests::Requests(std::unique_ptr<Stage> stage) : stage_(std::move(stage)) {}
Requests::Requests(Requests&&) noexcept = default;
Requests::~Requests() = default;

Result<Requests> Requests::make(const Quorum& quorum, Seed seed) {
  QUORATE_TRY(std::unique_ptr<Cores> cores, Cores::make(quorum, seed));
  return Requests(std::make_unique<Stage>(quorum, seed, std::move(cores)));
}

Result<std::vector<Answered>> Requests::run(const Plan& plan) { return stage_->run(plan); }
std::uint64_t Requests::count() const { return stage_->count(); }

Result<std::unique_ptr<Cores>> Cores::make(const Quorum& quorum, Seed seed) {
  begin_run(seed);
  auto cores = std::make_unique<RealCores>(quorum, seed);
  QUORATE_CHECK(cores->begin());
  return std::unique_ptr<Cores>(std::move(cores));
}

}  // namespace quorate::sim::availability
