#include "client/gateway/server/status_page.h"

#include <algorithm>

#include "client/rpc/catching_up.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/roster_updater.h"
#include "client/status/report.h"
#include "crypto/base/system_entropy.h"
#include "platform/os/clock.h"
#include "platform/text/strings.h"
#include "proto/status/page.h"
#include "version.h"

namespace quorate::gateway {
namespace {

std::vector<status::Document> documents_of(const TrustState& trust_state) {
  std::vector<status::Document> found;
  const auto* const bundles = std::get_if<attestation::KnownBundles>(&trust_state.bundles);
  if (bundles != nullptr && !bundles->hashes.empty()) {
    found.push_back(
        {status::Document::Kind::bundle, bundles->hashes.rbegin()->first, bundles->expires_s});
  }
  if (trust_state.revocations) {
    found.push_back({status::Document::Kind::revocation, trust_state.revocations->number(),
                     trust_state.revocations->next_update()});
  }
  return found;
}

constexpr std::chrono::seconds node_timeout(3);  // stopping may take a few times as long

// The page shows a member that the roster lacks, and a node that turns the gateway away.
Result<std::shared_ptr<rpc::RosterUpdater>> open_roster_updater(const home::Home& home) {
  return rpc::RosterUpdater::open(home, {[](const std::string&) {}, [](const rpc::Unknown&) {}});
}

}  // namespace

Result<StatusSettings> StatusSettings::read(settings::Section& section, const home::Path& folder) {
  StatusSettings settings;
  QUORATE_TRY(const std::optional<std::string> listen, section.text_if_present("listen"));
  if (listen) {
    const auto address = home::parse_address(*listen);
    if (!address) return section.expected("listen", "HOST:PORT, as in \"127.0.0.1:9202\"");
    settings.listen = *address;
  }
  QUORATE_TRY(const std::vector<std::string> quorums, section.texts("quorums"));
  for (const std::string& home : quorums) settings.quorums.push_back(folder / home);
  QUORATE_TRY(settings.every_s, section.duration_s_or("every", settings.every_s));
  if (settings.every_s == 0) return section.expected("every", "at least a second");
  QUORATE_CHECK(section.finish());
  return settings;
}

Result<std::unique_ptr<StatusPage>> StatusPage::open(const StatusSettings& settings,
                                                     std::string name, TrustStateGetter knows) {
  std::unique_ptr<Quorums> quorums;
  if (!settings.quorums.empty()) {
    QUORATE_TRY(quorums, Quorums::watch(settings.quorums, std::chrono::seconds(settings.every_s)));
  }
  return std::unique_ptr<StatusPage>(
      new StatusPage(std::move(name), std::move(knows), std::move(quorums)));
}

StatusPage::StatusPage(std::string name, TrustStateGetter knows, std::unique_ptr<Quorums> quorums)
    : name_(std::move(name)),
      knows_(std::move(knows)),
      quorums_(std::move(quorums)),
      started_ms_(unix_ms()),
      endpoint_([this](const io::Endpoint::OverviewCallback& respond) { respond(overview()); },
                io::Endpoint::For::loopback) {}

// A route for what is below it may be for others.
void StatusPage::answer(net::Request request, Reply reply) {
  if (request.path != path) return reply({404, "text/plain; charset=utf-8", "no such page\n", {}});
  reply({200, "text/html; charset=utf-8", status::page(overview()), status::page_headers()});
}

void StatusPage::saw(const Record& record) {
  const bool is_allowed = record.decision.is_allowed();
  count({record.time_s * 1000, is_allowed ? status::Outcome::allowed : status::Outcome::refused,
         is_allowed ? "" : std::string(attestation::name(record.decision.reason)),
         joined(record.decision.vouched())});
}

void StatusPage::turned_away() { count({unix_ms(), status::Outcome::refused, "unavailable", ""}); }

// Only its memory and its log raise any.
void StatusPage::alarm(const std::string& message) {
  const std::lock_guard lock(mutex_);
  disk_problem_ = message;
}

void StatusPage::count(status::Decision decision) {
  const std::lock_guard lock(mutex_);
  tally_.count(std::move(decision), std::nullopt);
}

status::Overview StatusPage::overview() const {
  status::Overview overview;
  overview.name = name_;
  overview.about = "access gateway";
  overview.version = std::string(version);
  overview.now_ms = unix_ms();
  overview.started_ms = started_ms_;
  if (const auto trust_state = knows_()) overview.documents = documents_of(*trust_state);
  if (quorums_) {
    Quorums::Seen seen = quorums_->seen();
    overview.roots = std::move(seen.roots);
    overview.nodes = std::move(seen.nodes);
    overview.extras.causes = std::move(seen.causes);
  }
  const std::lock_guard lock(mutex_);
  overview.tally = tally_;
  overview.disk_problem = disk_problem_;
  return overview;
}

struct Quorums::Watched {
  home::Home home;
  ed25519::SigningKey identity;
  std::shared_ptr<rpc::RosterUpdater> updater;

  static Result<std::unique_ptr<Watched>> open(const home::Path& folder) {
    const home::Home home(folder);
    QUORATE_TRY(auto updater, open_roster_updater(home));
    SystemEntropy entropy;
    QUORATE_TRY(ed25519::SigningKey identity,
                home::load_or_create_identity(home.identity(), entropy));
    return std::make_unique<Watched>(Watched{home, std::move(identity), std::move(updater)});
  }

  // Each look reads the roster and connects anew, as a command does: no loop runs between looks.
  // While the roster can't be read, the last one serves.
  void add_to_overview(status::Overview& seen) {
    if (auto newer = open_roster_updater(home)) updater = *std::move(newer);
    const auto quorum = rpc::NodeConnections::make(identity, updater->roster().nodes);
    if (!quorum) return;
    (*quorum)->keep_roster(updater);
    const home::SeenNotes before = home::SeenLedgers(home).notes();
    const rpc::UpdatedRoots found =
        status::inspect(**quorum, home, updater->roster(), node_timeout);
    const home::Roster& roster = updater->roster();  // with what that has learned
    const std::uint64_t now_s = unix_s();
    // What can't be read of the home is left out: the nodes' own words still count.
    const auto blames = status::blames_of(home, roster);
    const status::StatusReport report =
        status::build_report(identity.public_key(), roster, found, now_s,
                             status::see_heads(home, roster, found.answers, before),
                             blames.value_or(status::BlameFiles{}));
    status::show(report, home, roster, seen);
  }
};

Result<std::unique_ptr<Quorums>> Quorums::watch(const std::vector<home::Path>& homes,
                                                std::chrono::seconds every) {
  std::vector<std::unique_ptr<Watched>> watched;
  for (const home::Path& folder : homes) {
    QUORATE_TRY(auto watcher, Watched::open(folder));
    watched.push_back(std::move(watcher));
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
    for (const auto& watcher : watched_) watcher->add_to_overview(seen);
    std::ranges::stable_sort(seen.roots, {}, [](const status::Root& root) {
      return std::pair(!root.lifecycle.is_in_use(), root.spare());
    });
    // Not std::ranges': clang 14 does not compile what libstdc++ 12 has there.
    std::stable_partition(seen.nodes.begin(), seen.nodes.end(), [](const status::Node& node) {
      return !node.is_reachable || !node.has_custody() || !node.problem.empty() ||
             wire::refusing(node.faults, "") != nullptr;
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
