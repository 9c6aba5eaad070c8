#include "client/gateway/server/quorums.h"

#include <algorithm>

#include "client/home/identity.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/roster_keeper.h"
#include "client/rpc/updating_roots.h"
#include "client/status/report.h"
#include "client/status/shown.h"
#include "crypto/base/system_entropy.h"

namespace quorate::gateway {
namespace {

constexpr std::chrono::seconds patience(3);  // stopping may take a few times as long

// The page shows a member that the roster lacks, and a node that turns the gateway away.
Result<std::shared_ptr<driver::RosterKeeper>> open_keeper(const home::Home& home) {
  return driver::RosterKeeper::open(home,
                                    {[](const std::string&) {}, [](const driver::Unknown&) {}});
}

}  // namespace

struct Quorums::Watched {
  home::Home home;
  ed25519::SigningKey identity;
  std::shared_ptr<driver::RosterKeeper> keeper;

  static Result<std::unique_ptr<Watched>> open(const home::Path& folder) {
    const home::Home home(folder);
    QUORATE_TRY(auto keeper, open_keeper(home));
    SystemEntropy entropy;
    QUORATE_TRY(ed25519::SigningKey identity,
                home::load_or_create_identity(home.identity(), entropy));
    return std::make_unique<Watched>(Watched{home, std::move(identity), std::move(keeper)});
  }

  // Each look reads the roster and connects anew, as a command does: no loop runs between looks.
  // While the roster can't be read, the last one serves.
  void look(status::Overview& seen) {
    if (auto newer = open_keeper(home)) keeper = *std::move(newer);
    const auto quorum = driver::NodeConnections::make(identity, keeper->roster().nodes);
    if (!quorum) return;
    (*quorum)->keep_roster(keeper);
    const home::SeenNotes before = home::SeenLedgers(home).notes();
    const driver::UpdatedRoots found = status::look_at(**quorum, home, keeper->roster(), patience);
    const home::Roster& roster = keeper->roster();  // with what that has learned
    const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
    // What can't be read of the home is left out: the nodes' own words still count.
    const auto blames = status::blames_of(home, roster);
    const status::StatusReport report =
        status::judge(identity.public_key(), roster, found, static_cast<std::uint64_t>(now),
                      status::see_heads(home, roster, found.answers, before),
                      blames.value_or(status::BlameFiles{}));
    status::show(report, home, roster, seen);
  }
};

Result<std::unique_ptr<Quorums>> Quorums::watch(const std::vector<home::Path>& homes,
                                                std::chrono::seconds every) {
  std::vector<std::unique_ptr<Watched>> watched;
  for (const home::Path& folder : homes) {
    QUORATE_TRY(auto one, Watched::open(folder));
    watched.push_back(std::move(one));
  }
  return std::unique_ptr<Quorums>(new Quorums(std::move(watched), every));
}

Quorums::Quorums(std::vector<std::unique_ptr<Watched>> watched, std::chrono::seconds every)
    : watched_(std::move(watched)), every_(every), thread_([this] { run(); }) {}

Quorums::~Quorums() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void Quorums::run() {
  std::unique_lock lock(mutex_);
  while (!is_stopping_) {
    lock.unlock();
    status::Overview seen;
    for (const auto& one : watched_) one->look(seen);
    std::ranges::stable_sort(seen.roots, {}, [](const status::Root& root) {
      return std::pair(!root.life.is_in_use(), root.spare());
    });
    // Not std::ranges': clang 14 does not compile what libstdc++ 12 has there.
    std::stable_partition(seen.nodes.begin(), seen.nodes.end(), [](const status::Node& node) {
      return !node.is_reachable || !node.has_custody() || !node.problem.empty() ||
             health::refusing(node.faults, "") != nullptr;
    });
    lock.lock();
    seen_ = {std::move(seen.roots), std::move(seen.nodes), std::move(seen.extras.causes)};
    changed_.wait_for(lock, every_, [this] { return is_stopping_; });
  }
}

Quorums::Seen Quorums::seen() const {
  const std::lock_guard lock(mutex_);
  return seen_;
}

}  // namespace quorate::gateway
