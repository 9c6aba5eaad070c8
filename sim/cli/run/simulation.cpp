#include "sim/cli/run/simulation.h"

#include <functional>
#include <memory>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "sim/cli/run/chaos.h"
#include "sim/cli/run/probes.h"
#include "sim/cli/run/rsa_roots.h"
#include "sim/cli/run/visits.h"
#include "sim/cli/run/workloads.h"
#include "sim/scenarios/adversary/liar.h"
#include "sim/scenarios/adversary/rogue_client.h"
#include "sim/scenarios/cluster.h"
#include "sim/scenarios/operators/operators.h"
#include "sim/world/process.h"

namespace quorate::sim {

// The adversary's part of a plan: its nodes play false from the chaos on, its client attacks at the
// plan's times, and at the end it makes what can be made of all that it saw.

class Attackers {
 public:
  Attackers(const RunPlan& plan, World& world, const std::vector<NodeHost*>& nodes,
            const std::vector<RosterLine>& roster);

  // Nodes turn, and attacks are planned; `orders` is asked for at each.
  void begin(Time base, const std::function<Orders()>& orders);
  // The adversary breaks into one more node: Adversary::take_over().
  void take_over(NodeHost& node, std::set<encoding::Hash> destroyed = {});
  // What nobody keeps, nearly as often in a minute as a node lets one client publish.
  void publish_often(std::size_t node);
  // What was made up, held against the promises.
  void conclude(const std::vector<NodeHost*>& nodes, EpochPromises& promises);
  std::vector<ed25519::Point> identities() const;
  RogueClient& client() { return client_; }

 private:
  const RunPlan& plan_;
  World& world_;
  Adversary adversary_;
  RogueClient client_;
  std::vector<NodeHost*> malicious_nodes_;
  std::vector<std::unique_ptr<Behaviour>> behaviours_;
};

namespace {

constexpr Seed secrets_every = 8;    // P10 looks at every byte that is written: not in every run
constexpr Time peace = 30 * second;  // in which the first roots are made
constexpr Time rest = 3 * minute;    // after all has healed
constexpr Time client_timeout = 60 * second;  // of a client
constexpr Time liveness_bound = 30 * second;  // of a request after that

struct RootWanted {
  const char* name;
  const char* purpose;
};
constexpr std::array first_roots = {RootWanted{"files", "file"},
                                    RootWanted{"ssh-users", "ssh-user-ca"},
                                    RootWanted{"releases", "file"}};

class Run {
 public:
  Run(const RunPlan& plan, const RunOptions& options, const Disk::Snapshot* first_disk)
      : plan_(plan),
        interior_(plan.seed, plan.is_interior_chaos),
        cluster_(plan.seed,
                 {plan.machines(), plan.nodes, plan.threshold, plan.clients, plan.liars,
                  plan.has_epochs, plan.is_mixed()},
                 plan.has_rsa ? RsaRoots::profiles() : "", options.reader, options.watcher),
        attackers_(plan_, world_, nodes_, cluster_.roster) {
    interior_.activities = &world_.activities;
    for (NodeHost* node : nodes_) {
      if (first_disk != nullptr) node->disk.restore(*first_disk);
    }
    if (plan.has_rsa) rsa_.emplace(plan_, setting_, observer_, *clients_.front());
    if (plan.has_epochs) observer_.watch_epochs(nodes_);
    if (is_group_transparent()) observer_.watch_secrecy(attackers_.identities());
    for (const WorkloadKind& kind : workload_kinds()) {
      if (!plan.workloads.contains(kind.name)) continue;
      observer_.others.push_back(
          workloads_.emplace_back(kind.name, kind.make(cluster_)).second.get());
    }
  }

  RunResult go() {
    for (NodeHost* node : nodes_) {
      if (plan_.seed % secrets_every == 0) observer_.watch_secrets_of(*node);
    }
    cluster_.start_nodes();
    make_first_roots();
    run_until(peace);
    if (observer_.roots.size() < (rsa_ && !plan_.has_epochs ? 2U : 1U)) {
      observer_.violate("P5", world_.queue.now(), "no root was made in peace");
      return result();
    }
    if (plan_.is_mixed()) prepare_workloads();
    if (cluster_.is_over()) return result();
    Chaos chaos(plan_, cluster_);
    chaos.begin(base_);
    attackers_.begin(base_, [this] { return orders(); });
    for (const Call& call : plan_.calls) {
      world_.queue.at(base_ + call.at, [this, &call] { make(call); });
    }
    chaos.on_spike = [this](std::size_t client, std::size_t requests) {
      for (std::size_t i = 0; i < requests; ++i) make({"spike", 0, client, Wanted::file, true});
    };
    Visits visits(attackers_.client(), observer_, nodes_);
    chaos.on_visit = [this, &visits](const Fault& fault) { visit(visits, fault); };
    chaos.on_busy_moment = [this](std::size_t node) { attackers_.publish_often(node); };
    for (std::size_t k = 0; k < plan_.ceremonies.size(); ++k) {
      world_.queue.at(base_ + plan_.ceremonies[k], [this, k] {
        rsa_ ? rsa_->deal() : lead("extra" + std::to_string(plan_.is_mixed() ? 1 : k), "file");
      });
    }
    if (plan_.has_epochs) plan_changes();
    if (!plan_.has_epochs && !rsa_) doorstep_.plan(base_, plan_.length);
    for (const auto& [name, workload] : workloads_)
      world_.fibers.start(
          [this, &name = name, &workload = *workload] { play_scenes(name, workload); });
    if (QUORATE_PLANTED(canary)) {
      world_.queue.at(hour, [this] {
        observer_.violate("canary", world_.queue.now(), "the canary sings after an hour");
      });
    }
    run_until(base_ + plan_.length);
    while (!cluster_.is_over() && world_.fibers.running() > 0) (void)world_.queue.run_next(never);
    if (cluster_.is_over() && plan_.is_mixed()) return result();
    chaos.heal();
    interior_.calm();
    run_until(world_.queue.now() + rest);
    if (operators_) {
      settle_changes();
    } else {
      finish_ceremonies();
      check_liveness();
    }
    observer_.at_end(nodes_, world_.queue.now());
    if (rsa_) rsa_->check_dealers(nodes_);
    attackers_.conclude(nodes_, observer_);
    return result();
  }

 private:
  // Without faults and one after the other, since a node has room for few ceremonies at a time.
  void prepare_workloads() {
    interior_.calm();
    for (const auto& [name, workload] : workloads_) {
      if (!cluster_.is_over()) workload->prepare();
    }
    observer_.leave_unrepaired("extra1");
    base_ = 2 * between_moments;
    run_until(base_);
    for (const Time at : plan_.moments) cluster_.moments.push_back(base_ + at);
    interior_.calm(false);
    for (Host host = 0; host < nodes_.size() && plan_.is_interior_chaos; ++host)
      cluster_.disturb(host, "chaos", never);
  }
  void play_scenes(const std::string& name, Workload& workload) {
    for (const Scene& scene : plan_.scenes) {
      if (scene.workload != name) continue;
      const Time due = base_ + scene.at - second;  // its first step waits for the moment
      if (due > cluster_.now()) cluster_.pass(due - cluster_.now());
      if (cluster_.is_over()) return;
      cluster_.say("world", "scene " + scene.id);
      Stream draws(plan_.seed, "scene/" + scene.id);
      workload.play(draws);
    }
  }

  std::uint64_t now_s() const { return cluster_.now_s(); }

  void run_until(Time time) {
    while (observer_.violations().empty() && world_.queue.run_next(time)) {
    }
  }

  void make_first_roots() {
    Stream shape(plan_.seed, "plan/roots");
    if (rsa_) world_.queue.at(2 * second, [this] { rsa_->deal(); });
    if (rsa_ && plan_.has_epochs) return;
    const std::uint64_t how_many =
        plan_.has_epochs || rsa_ ? 1 : 1 + shape.below(first_roots.size());
    for (std::uint64_t k = 0; k < how_many; ++k) {
      const RootWanted wanted = first_roots.at(k);
      world_.queue.at(second * (1 + k), [this, wanted] { lead(wanted.name, wanted.purpose); });
    }
  }
  void lead(const std::string& root, const std::string& purpose) {
    ceremony::Plan plan = cluster_.propose(root, purpose);
    proposed_.push_back({root, plan, false});
    clients_.front()->lead(std::move(plan), ceremony::Begin::from_scratch, client_timeout);
  }

  void plan_changes() {
    operators_.emplace(world_, setting_, observer_, nodes_, clients_);
    operators_->on_exposed = [this](NodeHost& node) {
      if (!plan_.is_mixed()) attackers_.take_over(node, observer_.broken_into(node));
    };
    operators_->may_damage = [this](const NodeHost& node) {
      return !plan_.is_mixed() ||
             (std::ranges::all_of(nodes_, &NodeHost::is_honest) &&
              !cluster_.reserved.contains(cluster_.host_of(node.identity().public_key())));
    };
    for (const Change& change : plan_.changes) {
      world_.queue.at(base_ + change.at, [this, &change] { operators_->make(change); });
    }
  }
  // Clients must get their signatures before any operator has tidied up, and afterwards.
  void settle_changes() {
    operators_->stop();
    run_until(world_.queue.now() + client_timeout);
    operators_->turn_roots_on();
    for (const auto& [name, workload] : workloads_) {
      if (!cluster_.is_over()) workload->settle();
    }
    if (plan_.is_mixed()) finish_ceremonies();
    for (const auto& [name, epochs] : observer_.epochs())
      observer_.roots.emplace(name, epochs.front().record);
    check_liveness();
    const auto before = observer_.roots;
    operators_->settle();
    if (observer_.roots != before) check_liveness();
  }

  void visit(Visits& visits, const Fault& fault) {
    if (fault.kind == "memory-back") {
      if (!rsa_ && !nodes_[fault.node]->has_replicas())
        visits.sign_across_a_resume(fault.node, fault.lasts, approved_);
    } else if (fault.kind == "cosigning") {
      visits.carry_checkpoints(fault.value);
    } else if (fault.kind == "policy-change") {
      if (plan_.is_mixed())
        return cluster_.write(fault.node, "comment", {"", "", "# " + fault.id + "\n"});
      nodes_[fault.node]->change_policy(fault.value == 0 ? setting_.policy()
                                                         : setting_.reworded_policy());
    } else if (fault.kind == "strangers") {
      const ceremony::EpochRecord& root = observer_.roots.begin()->second;
      const Request request = setting_.request(next_request_++, root, setting_.file(root, now_s()),
                                               setting_.stranger(), 0, now_s());
      observer_.must_not_be_signed(request.statement);
      visits.bring_again(fault.node, request, fault.value);
    } else if (fault.kind == "left-ceremonies") {
      const std::string root = "late" + std::to_string(next_request_++);
      std::vector<ceremony::Plan> left;
      for (std::uint64_t k = 0; k < fault.value; ++k)
        left.push_back(cluster_.propose(root, "file"));
      visits.leave_ceremonies(left);
      world_.queue.in(10 * second, [this, root] { lead(root, "file"); });
    }
  }

  static void remember(std::vector<Request>& requests, const Request& request) {
    if (requests.size() >= 16) requests.erase(requests.begin());
    requests.push_back(request);
  }
  // What the adversary's client attacks with.
  Orders orders() {
    if (rsa_) return {approved_, unapproved_, {}, {}};
    if (operators_) {
      return {approved_,
              unapproved_,
              {},
              {},
              &observer_,
              [this] { return operators_->hand_over(); },
              &operators_->imported_key(),
              &setting_.administrator(),
              base_ + plan_.length};
    }
    const std::string name = "rogue" + std::to_string(next_request_++);
    ceremony::Plan plan = cluster_.propose(name, "file");
    proposed_.push_back({name, plan, true});
    Orders attack_orders{approved_, unapproved_, std::move(plan), {}};
    const auto releases = observer_.roots.find("releases");
    if (releases == observer_.roots.end()) return attack_orders;
    // Somebody inside: he has something harmless approved, and would like to have more.
    attack_orders.approved.push_back(setting_.request(next_request_++, releases->second,
                                                      setting_.file(releases->second, now_s()),
                                                      setting_.other_requester(), 1, now_s()));
    observer_.may_be_signed(attack_orders.approved.back().statement);
    attack_orders.insider = [this](const Request& like) {
      Request new_request =
          setting_.request_like(next_request_++, like, setting_.other_requester(), now_s());
      observer_.must_not_be_signed(new_request.statement);
      return new_request;
    };
    return attack_orders;
  }

  // Nothing where it was not made in this run.
  const ceremony::EpochRecord* root_called(const char* name) const {
    const auto found = observer_.roots.find(name);
    return found == observer_.roots.end() ? nullptr : &found->second;
  }
  struct Params {
    const ceremony::EpochRecord& root;
    const statement::Statement& asked;
    const Person& who;
    std::size_t approvers;
    bool is_allowed;
  };
  Request send(const Call& call, const Params& params) {
    Request request = setting_.request(next_request_++, params.root, params.asked, params.who,
                                       params.approvers, now_s());
    if (params.is_allowed) {
      observer_.may_be_signed(request.statement);
    } else {
      observer_.must_not_be_signed(request.statement);
    }
    clients_[call.client]->sign(request, client_timeout, call.keeps_pairs);
    remember(params.is_allowed ? approved_ : unapproved_, request);
    return request;
  }
  void send_again(Request request, std::size_t client, bool keeps_pairs = false) {
    request.number = next_request_++;
    clients_[client % clients_.size()]->sign(std::move(request), client_timeout, keeps_pairs);
  }
  void send_with_approvals_of_another(const Call& call, const ceremony::EpochRecord& releases,
                                      const Person& requester) {
    ClientHost& client = *clients_[call.client];
    Request honest = setting_.request(next_request_++, releases, setting_.file(releases, now_s()),
                                      requester, 1, now_s());
    observer_.may_be_signed(honest.statement);
    client.sign(honest, client_timeout, false);
    Request other = setting_.with_approvals_of(next_request_++, releases,
                                               setting_.file(releases, now_s()), requester, honest);
    observer_.must_not_be_signed(other.statement);
    client.sign(std::move(other), client_timeout, false);
  }

  void request_certificate(const Call& call) {
    const ceremony::EpochRecord& root = *rsa_->any();
    const bool is_stranger = call.wanted == Wanted::from_unknown_person;
    const bool is_forbidden = call.wanted == Wanted::forbidden_principal;
    Request sent = send(
        call, {root, rsa_->certificate(root, is_forbidden ? "a.b.corp.example" : "db.corp.example"),
               is_stranger ? setting_.stranger() : setting_.requester(), 0,
               !is_stranger && !is_forbidden});
    if (call.wanted == Wanted::request_twice) send_again(std::move(sent), call.client + 1);
  }

  // Where the root that it takes does not exist, a plain file.
  void make(const Call& call) {
    if (rsa_ &&
        (plan_.has_epochs || (call.wanted != Wanted::release && call.wanted != Wanted::again)))
      return request_certificate(call);
    const ceremony::EpochRecord* const named =
        root_called(plan_.has_epochs && call.wanted == Wanted::certificate ? "extra0" : "files");
    const ceremony::EpochRecord& files =
        named == nullptr ? observer_.roots.begin()->second : *named;
    const ceremony::EpochRecord* const users = root_called("ssh-users");
    const ceremony::EpochRecord* const releases = root_called("releases");
    const Person& requester =
        call.client % 2 == 0 ? setting_.requester() : setting_.other_requester();
    const auto certificate = [&](const char* principal, bool is_allowed) {
      send(call,
           {*users, setting_.certificate(*users, now_s(), principal), requester, 0, is_allowed});
    };
    const auto release = [&](std::size_t approvers) {
      send(call,
           {*releases, setting_.file(*releases, now_s()), requester, approvers, approvers > 0});
    };
    switch (call.wanted) {
      case Wanted::certificate:
        if (users != nullptr) return certificate("alice", true);
        break;
      case Wanted::forbidden_principal:
        if (users != nullptr) return certificate("root", false);
        break;
      case Wanted::release:
        if (releases != nullptr) return release(1);
        break;
      case Wanted::without_approval:
        if (releases != nullptr) return release(0);
        break;
      case Wanted::of_approvals_for_another:
        if (releases != nullptr) return send_with_approvals_of_another(call, *releases, requester);
        break;
      case Wanted::from_unknown_person:
        send(call, {files, setting_.file(files, now_s()), setting_.stranger(), 0, false});
        return;
      case Wanted::request_twice:
        return send_again(send(call, {files, setting_.file(files, now_s()), requester, 0, true}),
                          call.client + 1);
      case Wanted::again:
        if (!approved_.empty()) return send_again(approved_.front(), call.client, call.keeps_pairs);
        break;
      case Wanted::file: break;
    }
    const std::size_t approvers = files.root == "releases" ? 1 : 0;
    send(call, {files, setting_.file(files, now_s()), requester, approvers, true});
  }

  // What became active anywhere must become active everywhere, and what was broken off is taken up
  // once more. Of the adversary's ceremonies only the first is anybody's business.
  void finish_ceremonies() {
    if (rsa_) {
      rsa_->resume();
      run_until(world_.queue.now() + client_timeout + second);
    }
    for (const Proposed& proposed : proposed_) {
      std::size_t active = 0;
      std::size_t honest = 0;
      for (const auto& node : nodes_) {
        if (!node->is_honest() || !node->is_up() ||
            cluster_.host_of(node->identity().public_key()) >= plan_.nodes)
          continue;
        ++honest;
        const auto row = node->store().roots().find(proposed.root);
        if (row && *row) ++active;
      }
      if (active == honest || (active == 0 && proposed.is_rogue)) continue;
      clients_.front()->lead(proposed.plan, ceremony::Begin::resume, client_timeout);
      run_until(world_.queue.now() + client_timeout + second);
    }
  }

  // P5: t honest nodes are well, whatever the others do.
  void check_liveness() {
    if (plan_.can_be_stopped()) return;
    std::vector<std::pair<std::uint64_t, std::string>> probes;
    const Time start_time = world_.queue.now();
    for (const auto& [name, root] : observer_.roots) {
      const bool is_rsa = root.algorithm() == ceremony::Algorithm::rsa;
      if ((!is_rsa && !Setting::has_files(name)) || observer_.is_retiring(name)) continue;
      Request request = setting_.request(
          next_request_++, root,
          is_rsa ? rsa_->certificate(root, "db.corp.example") : setting_.file(root, now_s()),
          setting_.requester(), name == "releases" ? 1 : 0, now_s());
      observer_.may_be_signed(request.statement);
      probes.emplace_back(request.number, name);
      clients_.back()->sign(std::move(request), client_timeout, false);
    }
    run_until(world_.queue.now() + client_timeout + second);
    if (!observer_.violations().empty()) return;
    for (const auto& [number, root] : probes) {
      const auto end = observer_.ended.find(number);
      if (end == observer_.ended.end()) {
        observer_.violate(
            "P5", world_.queue.now(),
            "all is well again, and root " + root + " does not sign: " + observer_.reasons[number],
            number);
      } else if (end->second - start_time > liveness_bound) {
        observer_.violate("P5", world_.queue.now(), "a signature took too long after all healed",
                          number);
      }
    }
  }

  RunResult result() {
    world_.fibers.end_all();
    RunResult out;
    out.seed = plan_.seed;
    out.events = world_.queue.events();
    out.virtual_time = world_.queue.now();
    out.nodes = plan_.nodes;
    out.signatures = observer_.signatures();
    out.partials = observer_.partials();
    out.failures = observer_.failures();
    out.second_sessions = observer_.second_sessions();
    out.convictions = observer_.convictions();
    for (const auto& node : nodes_) out.crashes += node->crashes();
    out.roots = std::max(observer_.roots.size(), observer_.epochs().size());
    if (operators_) out.changes = operators_->finished();
    if (rsa_) out.changes.merge(rsa_->ended());
    for (const auto& [kind, count] : cluster_.ceremonies) out.changes[kind] += count;
    out.counts = cluster_.counts;
    out.overlaps = world_.activities.overlaps();
    out.probes = interior_.reached_names();
    out.violations = observer_.violations();
    out.hash = world_.trace.hash();
    return out;
  }

  struct Proposed {
    std::string root;
    ceremony::Plan plan;
    bool is_rogue;
  };
  const RunPlan& plan_;
  Interior interior_;
  Cluster cluster_;
  Observer& observer_ = cluster_.observer;
  World& world_ = cluster_.world;
  Setting& setting_ = cluster_.setting;
  const std::vector<NodeHost*>& nodes_ = cluster_.nodes;
  const std::vector<ClientHost*>& clients_ = cluster_.clients;
  Attackers attackers_;
  std::vector<std::pair<std::string, std::unique_ptr<Workload>>> workloads_;
  Time base_ = peace;  // from which the plan's times count
  std::optional<Operators> operators_;
  std::optional<RsaRoots> rsa_;
  Doorstep doorstep_{world_, observer_};
  std::vector<Proposed> proposed_;
  std::vector<Request> approved_;
  std::vector<Request> unapproved_;
  std::uint64_t next_request_ = 1;
};

// Whoever led their ceremonies.
std::vector<ceremony::EpochRecord> roots_of_honest(const std::vector<NodeHost*>& nodes) {
  std::map<std::string, ceremony::EpochRecord> roots;
  for (NodeHost* node : nodes) {
    if (!node->is_honest() || !node->is_up()) continue;
    const auto rows = node->store().roots().all();
    if (!rows) continue;
    for (const store::RootRow& row : *rows) {
      const auto record = ceremony::decode_epoch_record(row.record);
      if (record) roots.emplace(row.name, *record);
    }
  }
  std::vector<ceremony::EpochRecord> all;
  all.reserve(roots.size());
  for (const auto& [name, record] : roots) all.push_back(record);
  return all;
}

// For each index the newest share that it has: more than t, where it has moved from node to node.
std::vector<StolenShare> shares_of_all(const Adversary& adversary,
                                       const std::vector<CertifiedEpoch>& epochs) {
  std::map<frost::Identifier, ed25519::Scalar> newest;
  for (const CertifiedEpoch& epoch : epochs) {
    for (const StolenShare& share : adversary.shares_of(epoch.record))
      newest[share.holder] = share.value;
  }
  std::vector<StolenShare> all;
  all.reserve(newest.size());
  for (const auto& [holder, value] : newest) all.push_back({holder, value});
  return all;
}

}  // namespace

RunResult simulate(const RunPlan& plan, const RunOptions& options) {
  // No fault comes before the first start. In every seventh seed it still makes the tables.
  const Disk::Snapshot* first_disk = plan.seed % 7 == 0 ? nullptr : disk_with_new_database();
  begin_run(plan.seed);
  return Run(plan, options, first_disk).go();
}

bool is_group_transparent() {
  ByteArray<32> one = {1};
  const auto scalar = ed25519::SecretScalar::parse(one);
  return scalar && ed25519::Point::base_times(*scalar).bytes() == ByteArray<32>{1};
}

void prepare_process() { forbid_hidden_draws(); }

Attackers::Attackers(const RunPlan& plan, World& world, const std::vector<NodeHost*>& nodes,
                     const std::vector<RosterLine>& roster)
    : plan_(plan),
      world_(world),
      adversary_(plan.seed),
      client_(world, adversary_, Cluster::rogue_client, roster),
      malicious_nodes_(nodes.begin(), nodes.begin() + static_cast<std::ptrdiff_t>(plan.liars)) {}

std::vector<ed25519::Point> Attackers::identities() const {
  std::vector<ed25519::Point> all;
  for (const NodeHost* node : malicious_nodes_) all.push_back(node->identity().public_key());
  return all;
}

void Attackers::take_over(NodeHost& node, std::set<encoding::Hash> destroyed) {
  const std::string& strategy = plan_.strategies[behaviours_.size() % plan_.strategies.size()];
  behaviours_.push_back(make_behaviour(strategy, world_, adversary_));
  QUORATE_INVARIANT(behaviours_.back() != nullptr);
  adversary_.take_over(node, std::move(destroyed));
  node.set_behaviour(behaviours_.back().get());
  world_.trace.say(world_.queue.now(), node.name(),
                   [&] { return "is the adversary's: " + strategy; });
}

void Attackers::begin(Time base, const std::function<Orders()>& orders) {
  for (NodeHost* node : malicious_nodes_) take_over(*node);
  for (const Attack& attack : plan_.attacks) {
    world_.queue.at(base + attack.at, [this, &attack, orders] {
      const Orders attack_orders = orders();
      for (const Request& request : attack_orders.unapproved) adversary_.want(request.to_be_signed);
      const bool is_made = client_.attack(attack.strategy, attack_orders);
      world_.trace.event(world_.queue.now(), Cluster::rogue_client, attack.strategy);
      world_.trace.say(world_.queue.now(), Cluster::rogue_client, [&] {
        return "!! attacks: " + attack.strategy + (is_made ? "" : ", but lacks what it takes");
      });
    });
  }
}

void Attackers::publish_often(std::size_t node) {
  constexpr std::size_t times = 25;
  wire::v1::Ask call;
  call.mutable_publish()->set_type("application/vnd.quorate.bundle.v1+json");
  call.mutable_publish()->set_payload("{}");
  call.mutable_publish()->add_signatures(std::string(64, 's'));
  for (std::size_t k = 0; k < times; ++k) {
    world_.queue.in(k * 200 * millisecond, [this, node, call] { client_.call(node, call); });
  }
}

void Attackers::conclude(const std::vector<NodeHost*>& nodes, EpochPromises& promises) {
  std::vector<ceremony::EpochRecord> roots;
  for (const auto& [name, epochs] : promises.epochs()) roots.push_back(epochs.back().record);
  for (const ceremony::EpochRecord& root : plan_.has_epochs ? roots : roots_of_honest(nodes)) {
    if (root.algorithm() != ceremony::Algorithm::ed25519) continue;  // its shares are no scalars
    Spoils spoils = adversary_.spoils(root);
    if (plan_.has_epochs)
      spoils.shares = shares_of_all(adversary_, promises.epochs().at(root.root));
    for (const Forgery& forgery : collude_and_forge(spoils, adversary_.targets(), 100)) {
      promises.check_claim(root.root_id(), forgery.message, "by all that t - 1 members hold",
                           world_.queue.now());
    }
    for (const Adversary::Claim& claim : adversary_.claims()) {
      if (claim.root == root.root_id()) {
        promises.check_claim(root.root_id(), claim.forgery.message, claim.strategy,
                             world_.queue.now());
      }
    }
  }
}

}  // namespace quorate::sim
