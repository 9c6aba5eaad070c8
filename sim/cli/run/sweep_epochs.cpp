#include "sim/cli/run/sweep_epochs.h"

#include "sim/cli/run/observer.h"
#include "sim/scenarios/operators/operators.h"

namespace quorate::sim {
namespace {

// CrashPoint::host counts the disks first, then the nodes' other points, then the leader.
class ChangeRun final : private Observer {
 public:
  ChangeRun(Seed seed, const SweptChanges& what, const std::optional<CrashPoint>& point)
      : what_(what),
        point_(point),
        world_(seed, {}, *this),
        setting_(
            seed, {},
            {identity_of(seed, "leader").public_key(), identity_of(seed, "signer").public_key()}) {
    std::vector<RosterLine> roster;
    for (std::size_t i = 0; i < what.machines; ++i) {
      const std::string name = "node" + std::to_string(i + 1);
      hosts_.push_back(std::make_unique<NodeHost>(
          world_, NodePlan{name, setting_.node_toml_with_timers(name), &setting_.policy()}));
      all_.push_back(hosts_.back().get());
      roster.push_back({name, all_[i]->identity().public_key(), all_[i]->host()});
    }
    leader_.emplace(world_, "leader", roster);
    signer_.emplace(world_, "signer", roster);
    watch_epochs(all_);
  }

  SweptRun go() {
    create_root();
    if (roots.empty()) return {{}, false, "", "no root was made"};
    Operators operators(world_, setting_, *this, all_, {&*leader_});
    const std::size_t leader = 2 * all_.size();
    operators.on_step = [&] {
      (void)is_at_point(leader);
      if (outcome_.operations[leader] % what_.members == 0)
        world_.queue.in(0, [this] { ask("files"); });
    };
    outcome_.operations.resize(leader + 1);
    std::vector<std::uint64_t> before;
    for (const NodeHost* node : all_) before.push_back(node->disk.operations());
    for (Change change : what_.changes) {
      if (point_ && point_->host == leader) change.dies_at = point_->operation;
      operators.make(change);
      if (!outcome_.was_cut) arm(before);  // after make(), which may restart a node
      run_for(2 * hour);
      for (const auto& [root, record] : roots) ask(root);
      run_for(2 * minute);
    }
    // A simulated node looks at the time only when it is asked.
    signer_->ask_all(ceremony::ask::Fetch{}, minute);
    run_for(2 * minute);
    disarm(before);
    operators.stop();
    // Members are in one epoch by now. For a node that leaves no leader waits: a client tells it.
    check_undamaged(world_.queue.now());
    signer_->catch_up(roots.at("files"), minute, [] {});
    run_for(2 * minute);
    at_end(all_, world_.queue.now());
    for (const Change& change : what_.changes) {
      const std::string kind(name(change.kind));
      if (change.kind != Change::Kind::retire && !operators.finished().contains(kind))
        outcome_.corrupt = "the " + kind + " was not finished";
    }
    if (!violations().empty())
      outcome_.lost = violations().front().property + ": " + violations().front().what;
    return outcome_;
  }

 private:
  void run_for(Time time) {
    const Time until = world_.queue.now() + time;
    while (world_.queue.run_next(until)) {
    }
  }

  void create_root() {
    std::map<std::string, ed25519::Point> members;
    for (NodeHost* node : all_) {
      node->start();
      if (members.size() < what_.members)
        members.emplace(node->name(), node->identity().public_key());
    }
    leader_->lead(
        setting_.propose("files", "file", what_.threshold, members, world_.true_ms() / 1000),
        ceremony_leader::Begin::anew, minute);
    run_for(2 * minute);
  }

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

  void ask(const std::string& root) {
    const std::uint64_t now_s = world_.true_ms() / 1000;
    const ceremony::EpochRecord& record = roots.at(root);
    Request request = setting_.request(++requests_, record, setting_.file(record, now_s),
                                       setting_.requester(), 0, now_s);
    if (!is_retiring(root)) may_be_signed(request.statement);
    signer_->sign(std::move(request), 30 * second, requests_ % 2 == 0);
  }

  // --- Witness
  void crashed(NodeHost& /*node*/, Cut /*cut*/) override {
    outcome_.was_cut = outcome_.was_cut || is_armed_;
  }
  void judged(NodeHost& node, std::span<const node::Asked> asks,
              std::span<const std::optional<node::Answer>> answers) override {
    Observer::judged(node, asks, answers);
    const auto is_step = [](const node::Asked& one) {
      return std::holds_alternative<ceremony::Ask>(one.ask);
    };
    const auto place = static_cast<std::size_t>(std::ranges::find(all_, &node) - all_.begin());
    if (is_armed_ && std::ranges::any_of(asks, is_step) && is_at_point(all_.size() + place)) {
      world_.queue.in(0, [&node, cut = point_->cut] { node.crash(cut); });
    }
  }
  void gave_up(ClientHost& client, const Request& request,
               const coordinator::Report& report) override {
    Observer::gave_up(client, request, report);
    if (is_retiring(request.root.root)) return;
    if (retried_.insert(request.number).second) {
      world_.queue.in(second, [&client, request] { client.sign(request, 30 * second, false); });
    } else {
      outcome_.corrupt = "a request failed twice: " + reasons.at(request.number);
    }
  }

  const SweptChanges& what_;
  std::optional<CrashPoint> point_;
  World world_;
  Setting setting_;
  std::vector<std::unique_ptr<NodeHost>> hosts_;
  std::vector<NodeHost*> all_;
  std::optional<ClientHost> leader_;
  std::optional<ClientHost> signer_;
  std::uint64_t requests_ = 0;
  std::set<std::uint64_t> retried_;
  bool is_armed_ = false;
  SweptRun outcome_;
};

class ChangeSweep final : public SweepScenario {
 public:
  ChangeSweep(Seed seed, SweptChanges what) : seed_(seed), what_(std::move(what)) {}

  SweptRun run(const std::optional<CrashPoint>& point) override {
    begin_run(seed_);
    return ChangeRun(seed_, what_, point).go();
  }
  std::uint64_t weight() const override { return 2 * what_.machines; }
  std::string place(const CrashPoint& point) const override {
    const std::string number = std::to_string(point.operation);
    if (point.host == 2 * what_.machines) return "the leader, step " + number;
    return "node" + std::to_string(point.host % what_.machines + 1) +
           (point.host < what_.machines ? ", operation " : ", token or answer ") + number;
  }

 private:
  Seed seed_;
  SweptChanges what_;
};

}  // namespace

std::unique_ptr<SweepScenario> sweep_of_changes(Seed seed, SweptChanges what) {
  return std::make_unique<ChangeSweep>(seed, std::move(what));
}

}  // namespace quorate::sim
