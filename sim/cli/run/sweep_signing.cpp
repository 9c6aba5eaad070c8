#include "sim/cli/run/sweep_signing.h"

#include "sim/scenarios/cluster.h"
#include "sim/world/new_database.h"

namespace quorate::sim {
namespace {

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
  void judged(NodeHost& node, std::span<const node::Asked> asks,
              std::span<const std::optional<node::Answer>> answers) override {
    for (std::size_t i = 0; i < asks.size(); ++i) {
      const auto* const given =
          answers[i] ? std::get_if<node::CeremonyAnswer>(&*answers[i]) : nullptr;
      const auto* const message = std::get_if<layout::Signed>(given);
      if (message == nullptr) continue;
      const std::pair step{node.name(), std::get<ceremony::Ask>(asks[i].ask).index()};
      if (said_.try_emplace(step, *message).first->second != *message)
        cluster_.violate("P3", node.name() + " answers a step otherwise than before");
    }
  }

 private:
  void create_root() {
    cluster_.start_nodes();
    const ceremony_leader::Plan plan = cluster_.propose("files", "file");
    // The connection to a node that lost its power is silent, so the command must be run again.
    for (int i = 0; i < 3 && cluster_.observer.roots.empty(); ++i) {
      using ceremony_leader::Begin;
      cluster_.clients.front()->lead(plan, i == 0 ? Begin::anew : Begin::resume, minute);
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
      const statement::Statement asked = setting.file(root, cluster_.now_s());
      sign(requests.emplace_back(setting.request(0, root, asked, setting.requester(), 0, 0)),
           {0, 1});
    }
    if (work == SweptWork::signing) sign(requests.front(), {1, 2});
  }

  void sign(const Request& request, const Hosts& signers) {
    constexpr int tries = 4;  // one crash, one failed sync, and one to spare
    const auto carry = [&](Host host, const node::Ask& what) {
      return cluster_.ask(host, "client1/identity", what);
    };
    for (int i = 0; i < tries; ++i) {
      if (cluster_.sign(request.root, request.bytes, request.to_be_signed, carry, signers)) return;
      cluster_.pass(10 * second);
    }
    cluster_.violate("P5", "a request is never signed");
  }

  Cluster cluster_;
  std::map<std::pair<std::string, std::size_t>, layout::Signed> said_;
};

}  // namespace

SweptRun run_swept(SweptWork work, Seed seed, const std::optional<CrashPoint>& point) {
  const Disk::Snapshot* const first_disk =
      work == SweptWork::creation ? nullptr : disk_with_new_database();
  begin_run(seed);
  return SweptCluster(seed).run(work, first_disk, point);
}

}  // namespace quorate::sim
