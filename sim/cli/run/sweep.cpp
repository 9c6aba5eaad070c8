#include "sim/cli/run/sweep.h"

#include "crypto/base/invariant.h"
#include "sim/scenarios/cluster.h"
#include "sim/scenarios/operators/change.h"
#include "sim/scenarios/operators/operators.h"
#include "sim/scenarios/revocation/scenes.h"
#include "sim/scenarios/years/play.h"
#include "sim/world/process.h"

namespace quorate::sim {

// Sweeps over the ceremonies that change a root, on the hosts and the network of a run, with all
// its promises. Signatures are asked for all the while. Crash points are, of every node, each
// operation of its disk, the moments before and after each write to its token, and each answer to a
// ceremony's step before it leaves; and each step of the leader.
//
// The same command is given again after the crash, and must finish. No request may fail when it is
// made a second time.

struct SweptChanges {
  std::uint16_t threshold;
  std::size_t members;
  std::size_t machines;
  std::vector<Change> changes;  // one after the other
};

// The sweeps of a root of 2 of 3 that stays in one epoch.

enum class SweptWork {
  creation,     // from the nodes' first start
  signing,      // four requests, and one of them again
  ledger_copy,  // a sync fails once, and the ledger goes on under a new name
};

SweptRun run_swept(SweptWork work, Seed seed, const std::optional<CrashPoint>& point);

namespace {

constexpr std::size_t failures_told = 5;

// A fixed run: the same seed and point give the same run, byte for byte. Without a point nothing
// crashes.
struct Sweep {
  const char* name;
  std::function<SweptRun(Seed, const std::optional<CrashPoint>&)> run;
  std::uint64_t weight = 1;  // for how many of `max_runs` one of its runs counts
  std::size_t nodes = 5;
  std::size_t kinds_of_points =
      1;  // that each node has; the steps of a command or leader come last

  std::string place(const CrashPoint& point) const {
    const std::string number = std::to_string(point.operation);
    if (point.host == kinds_of_points * nodes) return "the command, step " + number;
    return "node" + std::to_string(point.host % nodes + 1) +
           (point.host < nodes ? ", operation " : ", token or answer ") + number;
  }
};

// CrashPoint::host counts the disks first, then the nodes' other points, then the leader.
class ChangeRun final : public Witness {
 public:
  ChangeRun(Seed seed, const SweptChanges& scenario, const std::optional<CrashPoint>& point)
      : what_(scenario),
        point_(point),
        cluster_(seed,
                 {scenario.machines, scenario.members, scenario.threshold, 2, 0, true, false}) {
    observer_.watch_epochs(all_);
    observer_.others.push_back(this);
  }

  SweptRun go() {
    cluster_.start_nodes();
    leader_.lead(cluster_.propose("files", "file"), ceremony::Begin::from_scratch, minute);
    cluster_.pass(2 * minute);
    if (observer_.roots.empty()) return {{}, false, "", "no root was made"};
    Operators operators(world_, cluster_.setting, observer_, all_, {&leader_});
    const std::size_t leader = 2 * all_.size();
    operators.on_step = [&] {
      (void)is_at_point(leader);
      if (outcome_.operations[leader] % what_.members == 0)
        world_.queue.in(0, [this] { call("files"); });
    };
    outcome_.operations.resize(leader + 1);
    std::vector<std::uint64_t> before;
    for (const NodeHost* node : all_) before.push_back(node->disk.operations());
    for (Change change : what_.changes) {
      if (point_ && point_->host == leader) change.dies_at = point_->operation;
      operators.make(change);
      if (!outcome_.was_cut) arm(before);  // after make(), which may restart a node
      cluster_.pass(2 * hour);
      for (const auto& [root, record] : observer_.roots) call(root);
      cluster_.pass(2 * minute);
    }
    // A simulated node looks at the time only when it is asked.
    signer_.call_all(ceremony::call::Fetch{}, minute);
    cluster_.pass(2 * minute);
    disarm(before);
    operators.stop();
    // Members are in one epoch by now. For a node that leaves no leader waits: a client tells it.
    observer_.check_undamaged(world_.queue.now());
    signer_.catch_up(observer_.roots.at("files"), minute, [] {});
    cluster_.pass(2 * minute);
    observer_.at_end(all_, world_.queue.now());
    for (const Change& change : what_.changes) {
      const std::string kind(name(change.kind));
      if (change.kind != Change::Kind::retire && !operators.finished().contains(kind))
        outcome_.corrupt = "the " + kind + " was not finished";
    }
    const std::vector<Violation>& found = observer_.violations();
    return with_violations(outcome_, found, found.empty() ? "" : found.front().property);
  }

 private:
  bool is_at_point(std::size_t host) {
    const std::uint64_t count = ++outcome_.operations[host];
    const bool is_there = point_ && point_->host == host && point_->operation == count;
    outcome_.was_cut = outcome_.was_cut || is_there;
    return is_there;
  }
  void arm(const std::vector<std::uint64_t>& before) {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      NodeHost& node = *all_[i];
      node.token.around_write = [this, i] {
        if (is_at_point(all_.size() + i)) all_[i]->crash_here(point_->cut);
      };
      if (point_ && point_->host == i)
        node.crash_within(before[i] + point_->operation - 1 - node.disk.operations(), point_->cut);
    }
    is_armed_ = true;
  }
  void disarm(const std::vector<std::uint64_t>& before) {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      outcome_.operations[i] = all_[i]->disk.operations() - before[i];
      all_[i]->token.around_write = {};
    }
    is_armed_ = false;
  }

  void call(const std::string& root) {
    const std::uint64_t now_s = cluster_.now_s();
    const ceremony::EpochRecord& record = observer_.roots.at(root);
    Request request =
        cluster_.setting.request(++requests_, record, cluster_.setting.file(record, now_s),
                                 cluster_.setting.requester(), 0, now_s);
    if (!observer_.is_retiring(root)) observer_.may_be_signed(request.statement);
    signer_.sign(std::move(request), 30 * second, requests_ % 2 == 0);
  }

  // --- Witness
  void crashed(NodeHost& /*node*/, Cut /*cut*/) override {
    outcome_.was_cut = outcome_.was_cut || is_armed_;
  }
  void judged(NodeHost& node, std::span<const node::ClientCall> calls,
              std::span<const std::optional<node::Answer>> /*answers*/) override {
    const auto is_step = [](const node::ClientCall& incoming) {
      return std::holds_alternative<ceremony::Call>(incoming.call);
    };
    const auto index = static_cast<std::size_t>(std::ranges::find(all_, &node) - all_.begin());
    if (is_armed_ && std::ranges::any_of(calls, is_step) && is_at_point(all_.size() + index)) {
      world_.queue.in(0, [&node, cut = point_->cut] { node.crash(cut); });
    }
  }
  void gave_up(ClientHost& client, const Request& request,
               const signing::Report& /*report*/) override {
    if (observer_.is_retiring(request.root.root)) return;
    if (retried_.insert(request.number).second) {
      world_.queue.in(second, [&client, request] { client.sign(request, 30 * second, false); });
    } else {
      outcome_.corrupt = "a request failed twice: " + observer_.reasons.at(request.number);
    }
  }

  const SweptChanges& what_;
  std::optional<CrashPoint> point_;
  Cluster cluster_;
  World& world_ = cluster_.world;
  Observer& observer_ = cluster_.observer;
  const std::vector<NodeHost*>& all_ = cluster_.nodes;
  ClientHost& leader_ = *cluster_.clients.front();
  ClientHost& signer_ = *cluster_.clients.back();
  std::uint64_t requests_ = 0;
  std::set<std::uint64_t> retried_;
  bool is_armed_ = false;
  SweptRun outcome_;
};

SweptRun run_swept_changes(const SweptChanges& scenario, Seed seed,
                           const std::optional<CrashPoint>& point) {
  begin_run(seed);
  return ChangeRun(seed, scenario, point).go();
}

Sweep of_changes(const char* name, const SweptChanges& scenario) {
  return {name, std::bind_front(run_swept_changes, scenario), 2 * scenario.machines,
          scenario.machines, 2};
}

const std::vector<Sweep>& all_sweeps() {
  using Kind = Change::Kind;
  using lists::SweptCommand;
  const auto change = [](Kind kind) { return Change{std::string(name(kind)), 0, kind}; };
  // 3 of 5 become 4 of 7: two leave, four come, and every operator is waited for.
  const Change growth{.id = "reshare",
                      .kind = Kind::reshare,
                      .confirmations_after = 100 * millisecond,
                      .members = {2, 3, 4, 5, 6, 7, 8},
                      .threshold = 4};
  static const std::vector<Sweep> all = {
      {"dkg", std::bind_front(run_swept, SweptWork::creation)},
      {"ledger-copy", std::bind_front(run_swept, SweptWork::ledger_copy)},
      {"signing", std::bind_front(run_swept, SweptWork::signing)},
      of_changes("refresh", {2, 3, 3, {change(Kind::refresh)}}),
      of_changes("reshare", {3, 5, 9, {growth}}),
      of_changes("repair", {2, 3, 3, {change(Kind::repair)}}),
      of_changes("import", {2, 3, 3, {change(Kind::import)}}),
      of_changes("retire",
                 {2, 3, 3, {change(Kind::drill), change(Kind::take_back), change(Kind::retire)}}),
      {"revoke", std::bind_front(lists::run_swept, SweptCommand::revoke), 6},
      {"reshare-handover", std::bind_front(lists::run_swept, SweptCommand::reshare), 6},
      {"repair-handover", std::bind_front(lists::run_swept, SweptCommand::repair), 6},
      {"archive", std::bind_front(years::run_swept, years::Swept::archive), 6},
      {"migration", std::bind_front(years::run_swept, years::Swept::migration), 6},
  };
  return all;
}

void count_run(SweepReport& report, const SweptRun& run, const std::string& where) {
  ++report.runs;
  report.lost += run.lost.empty() ? 0U : 1U;
  report.corrupt += run.corrupt.empty() ? 0U : 1U;
  for (const std::string& what : {run.lost, run.corrupt}) {
    if (!what.empty() && report.failures.size() < failures_told) {
      report.failures.push_back(where + what);
    }
  }
}

SweepReport try_points(const Sweep& scenario, Cut cut, Seed seed, std::uint64_t max_runs,
                       const SweepProgress& progress) {
  SweepReport report{scenario.name, cut, 0, 0, 0, 0, {}};
  const SweptRun whole = scenario.run(seed, std::nullopt);
  count_run(report, whole, "without a crash: ");
  std::uint64_t all = 0;
  for (const std::uint64_t operations : whole.operations) all += operations;
  report.points = all;
  const std::uint64_t runs =
      max_runs == 0 ? all : std::min(all, std::max<std::uint64_t>(max_runs / scenario.weight, 1));
  // Where they are few, each kind of cut has others.
  const std::uint64_t shift =
      scenario.weight > 1 ? (static_cast<std::uint64_t>(cut) + 1) * all / 6 : 0;
  for (std::uint64_t i = 0; i < runs; ++i) {
    std::uint64_t index = (i * all + shift) / runs;
    std::size_t host = 0;
    while (index >= whole.operations[host]) index -= whole.operations[host++];
    const CrashPoint point{host, index + 1, cut};
    const SweptRun run = scenario.run(seed, point);
    QUORATE_INVARIANT(run.was_cut);  // up to the crash it is the same run
    count_run(report, run, scenario.place(point) + ": ");
    if (progress) progress(report, runs);
  }
  return report;
}

class SweptCluster final : public Witness {
 public:
  explicit SweptCluster(Seed seed) : cluster_(seed, {3, 3, 2, 1, 0, false, false}) {
    cluster_.observer.watch_epochs(cluster_.nodes);
    cluster_.observer.others.push_back(this);
  }

  SweptRun run(SweptWork work, const Disk::Snapshot* first_disk,
               const std::optional<CrashPoint>& point) {
    for (NodeHost* node : cluster_.nodes) {
      if (first_disk != nullptr) node->disk.restore(*first_disk);
    }
    if (work != SweptWork::creation) create_root();
    const Crash crash(cluster_.nodes, point);
    if (work == SweptWork::creation) {
      create_root();
    } else if (!cluster_.is_over()) {
      sign_some(work);
    }
    const SweptRun out = crash.outcome();
    for (NodeHost* node : cluster_.nodes) node->mend();
    cluster_.observer.at_end(cluster_.nodes, cluster_.now());
    return with_violations(out, cluster_.observer.violations(), "P3");
  }

  // A member that has crashed says what it had said before.
  void judged(NodeHost& node, std::span<const node::ClientCall> calls,
              std::span<const std::optional<node::Answer>> answers) override {
    for (std::size_t i = 0; i < calls.size(); ++i) {
      const auto* const response =
          answers[i] ? std::get_if<node::CeremonyAnswer>(&*answers[i]) : nullptr;
      const auto* const message = std::get_if<encoding::Signed>(response);
      if (message == nullptr) continue;
      const std::pair step{node.name(), std::get<ceremony::Call>(calls[i].call).index()};
      if (said_.try_emplace(step, *message).first->second != *message)
        cluster_.violate("P3", node.name() + " answers a step otherwise than before");
    }
  }

 private:
  void create_root() {
    cluster_.start_nodes();
    const ceremony::Plan plan = cluster_.propose("files", "file");
    // The connection to a node that lost its power is silent, so the command must be run again.
    for (int i = 0; i < 3 && cluster_.observer.roots.empty(); ++i) {
      using ceremony::Begin;
      cluster_.clients.front()->lead(plan, i == 0 ? Begin::from_scratch : Begin::resume, minute);
      cluster_.pass(2 * minute);
    }
    if (cluster_.observer.roots.empty())
      cluster_.violate("P5", "the ceremony fails, though everybody came back");
  }

  void sign_some(SweptWork work) {
    const EpochRecord root = cluster_.observer.roots.at("files");
    Setting& setting = cluster_.setting;
    std::vector<Request> requests;
    while (requests.size() < (work == SweptWork::signing ? 4U : 3U)) {
      if (work == SweptWork::ledger_copy && requests.size() == 1)
        cluster_.node(0).disk.fail_syncs();
      const statement::Statement statement = setting.file(root, cluster_.now_s());
      sign(requests.emplace_back(setting.request(0, root, statement, setting.requester(), 0, 0)),
           {0, 1});
    }
    if (work == SweptWork::signing) sign(requests.front(), {1, 2});
  }

  void sign(const Request& request, const Hosts& signers) {
    constexpr int tries = 4;  // one crash, one failed sync, and one to spare
    const auto carry = [&](Host host, const node::Call& rpc) {
      return cluster_.call(host, "client1/identity", rpc);
    };
    for (int i = 0; i < tries; ++i) {
      if (cluster_.sign(request.root, request.bytes, request.to_be_signed, carry, signers)) return;
      cluster_.pass(10 * second);
    }
    cluster_.violate("P5", "a request is never signed");
  }

  Cluster cluster_;
  std::map<std::pair<std::string, std::size_t>, encoding::Signed> said_;
};

}  // namespace

Result<SweepReport> sweep(std::string_view name, Cut cut, Seed seed, std::uint64_t max_runs,
                          const SweepProgress& progress) {
  std::string known;
  for (const Sweep& scenario : all_sweeps()) {
    if (name == scenario.name) return try_points(scenario, cut, seed, max_runs, progress);
    known += std::string(known.empty() ? "" : ", ") + scenario.name;
  }
  return fail(Code::usage, "there is no sweep named " + std::string(name) + "; there are " + known);
}

std::vector<std::string> sweep_names() {
  std::vector<std::string> names;
  for (const Sweep& scenario : all_sweeps()) names.emplace_back(scenario.name);
  return names;
}

SweptRun run_swept(SweptWork work, Seed seed, const std::optional<CrashPoint>& point) {
  const Disk::Snapshot* const first_disk =
      work == SweptWork::creation ? nullptr : disk_with_new_database();
  begin_run(seed);
  return SweptCluster(seed).run(work, first_disk, point);
}

}  // namespace quorate::sim
