#include "sim/cli/run/sweep_epochs.h"

#include "sim/scenarios/cluster.h"
#include "sim/scenarios/operators/operators.h"

namespace quorate::sim {
namespace {

// CrashPoint::host counts the disks first, then the nodes' other points, then the leader.
class ChangeRun final : public Witness {
 public:
  ChangeRun(Seed seed, const SweptChanges& what, const std::optional<CrashPoint>& point)
      : what_(what),
        point_(point),
        cluster_(seed, {what.machines, what.members, what.threshold, 2, 0, true, false}) {
    observer_.watch_epochs(all_);
    observer_.others.push_back(this);
  }

  SweptRun go() {
    cluster_.start_nodes();
    leader_.lead(cluster_.propose("files", "file"), ceremony_leader::Begin::anew, minute);
    cluster_.pass(2 * minute);
    if (observer_.roots.empty()) return {{}, false, "", "no root was made"};
    Operators operators(world_, cluster_.setting, observer_, all_, {&leader_});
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
      cluster_.pass(2 * hour);
      for (const auto& [root, record] : observer_.roots) ask(root);
      cluster_.pass(2 * minute);
    }
    // A simulated node looks at the time only when it is asked.
    signer_.ask_all(ceremony::ask::Fetch{}, minute);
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

  void ask(const std::string& root) {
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
  void judged(NodeHost& node, std::span<const node::Asked> asks,
              std::span<const std::optional<node::Answer>> /*answers*/) override {
    const auto is_step = [](const node::Asked& one) {
      return std::holds_alternative<ceremony::Ask>(one.ask);
    };
    const auto place = static_cast<std::size_t>(std::ranges::find(all_, &node) - all_.begin());
    if (is_armed_ && std::ranges::any_of(asks, is_step) && is_at_point(all_.size() + place)) {
      world_.queue.in(0, [&node, cut = point_->cut] { node.crash(cut); });
    }
  }
  void gave_up(ClientHost& client, const Request& request,
               const coordinator::Report& /*report*/) override {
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

}  // namespace

SweptRun run_swept_changes(const SweptChanges& what, Seed seed,
                           const std::optional<CrashPoint>& point) {
  begin_run(seed);
  return ChangeRun(seed, what, point).go();
}

}  // namespace quorate::sim
