#include "client/acme/server/home_refresher.h"

#include <algorithm>
#include <utility>

#include "client/ceremony/handover.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/signing/failure.h"
#include "client/operations/trust/follow_trust.h"
#include "client/rpc/catching_up.h"
#include "crypto/base/printable.h"

namespace quorate::front_end {
namespace {

using operations::CommandError;
using operations::CommandResult;
using namespace std::chrono_literals;

constexpr rpc::Milliseconds refresh_timeout = 2s;  // with a node that hangs
constexpr double keeper_timeout_s = 5;             // for a list, or a signature
constexpr auto pause_when_well = 5s;
constexpr auto pause_when_unwell = 2s;
constexpr auto shortest_pause = 250ms;  // strangers' orders can make it hurry
constexpr std::uint64_t repeat_after_ms = 600'000;
constexpr std::uint64_t between_good_trials_ms = 4'000;  // nodes count them among its stamps
constexpr std::size_t lines_remembered = 256;
constexpr std::size_t lies_limit = 8;

std::string in_one_line(const CommandError& error) {
  std::string line = error.what;
  for (const operations::NodeOutcome& node : error.nodes)
    line += "; " + node.node + ": " + operations::formatted(node);
  return printable(error.next.empty() ? line : line + "; " + error.next);
}

// To the front end a node without the feature, or without its prober, is down.
void demand_acme(const std::vector<rpc::NodeDescription>& answers, status::StatusReport& report) {
  for (const auto& [node, description] : answers) {
    if (!description) continue;
    std::string problem(name(Code::prober_unavailable));
    if (!description->features.contains(encoding::acme_feature)) {
      problem = "its release does not support ACME";
      std::ranges::find(report.nodes, node.name, &status::NodeStatus::name)->problem = problem;
    } else if (std::ranges::count(description->health.faults, wire::HealthCode::from_text(problem),
                                  &wire::HealthFault::code) == 0) {
      continue;
    }
    for (status::RootStatus& root : report.roots) {
      for (status::MemberStatus& member : root.members) {
        if (member.name == node.name) member = {node.name, false, problem};
      }
    }
  }
}

// Whether somebody waits no more.
bool carry_handovers(rpc::NodeConnections& quorum, const rpc::UpdatedRoots& found) {
  std::vector<ceremony::EpochRecord> records;
  for (const auto& [name, root] : found.roots) {
    if (root.is_pinned) records.push_back(root.record);
  }
  const home::QuorumSnapshot snapshot = rpc::snapshot_of(records, found.answers);
  rpc::ConnectedNodes connected(quorum, refresh_timeout);
  bool has_helped = false;
  for (const ceremony::EpochRecord& record : records)
    has_helped =
        !ceremony::carry_handover(connected, snapshot, record).finished.empty() || has_helped;
  return has_helped;
}

rpc::UpdatedRoots follow_roots(const operations::Client& client, rpc::NodeConnections& quorum) {
  return rpc::update_roots(
      quorum, {client.known_roots(), client.roster(), refresh_timeout, rpc::NewRoots::pin},
      rpc::describe(quorum, refresh_timeout, rpc::WaitPolicy::first_failure));
}

}  // namespace

HomeRefresher::HomeRefresher(Duties duties, Listener listener)
    : duties_(std::move(duties)), listener_(std::move(listener)), thread_([this] { run(); }) {}

HomeRefresher::~HomeRefresher() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void HomeRefresher::hurry(Wanted wanted) {
  const std::lock_guard lock(mutex_);
  next_.wants_all = next_.wants_all || wanted == Wanted::all;
  if (!std::exchange(next_.is_hurried, true)) changed_.notify_one();
}

void HomeRefresher::keep(Misbehavior lie) {
  {
    const std::lock_guard lock(mutex_);
    if (next_.lies.size() < lies_limit) next_.lies.push_back(std::move(lie));
  }
  hurry(Wanted::roots);
}

void HomeRefresher::run() {
  std::unique_lock lock(mutex_);
  while (!is_stopping_) {
    const Pass pass = std::exchange(next_, {});
    lock.unlock();
    const bool is_well = make_pass(pass);
    lock.lock();
    changed_.wait_for(lock, shortest_pause, [this] { return is_stopping_.load(); });
    changed_.wait_for(lock, (is_well ? pause_when_well : pause_when_unwell) - shortest_pause,
                      [this] { return is_stopping_ || next_.is_hurried; });
  }
}

// Each pass connects anew, as a command does. Its loop does not run between passes, so it would
// take a node that has restarted meanwhile for one that is down.
bool HomeRefresher::make_pass(const Pass& pass) {
  CommandResult<Client> client = Client::open({duties_.home, keeper_timeout_s, {}, {}}, *this);
  CommandResult<rpc::NodeConnections*> quorum = nullptr;
  if (client) quorum = client->quorum();
  if (!client || !quorum) {
    const std::string reason = in_one_line(client ? quorum.error() : client.error());
    warn(reason);
    HomeUpdate nothing;
    nothing.seen.extras.causes.push_back({status::Weight::broken, reason});
    listener_.seen(std::move(nothing));
    return false;
  }
  for (const Misbehavior& lie : pass.lies) {
    std::set<frost::Identifier> honest;
    for (const signing::NodeReport& node : lie.nodes) {
      if (node.status == signing::SignerStatus::answered) honest.insert(node.node);
    }
    for (const auto& [node, file] :
         operations::keep_evidence(*client, lie.record, lie.nodes, honest, {}))
      log_line(Log::Level::error,
               node + " sent a wrong partial signature; the proof is in " + file.string());
  }
  HomeUpdate update = at_node(*client, **quorum, pass.wants_all);
  const std::vector<status::Problem> problems = status::problems_of(update.seen);
  const bool is_well = problems.empty() || problems.front().weight > status::Weight::broken;
  listener_.seen(std::move(update));
  if (!is_stopping_) certify(*client, pass.wants_all);
  if (pass.wants_all && !is_stopping_) {
    if (const auto fetched = fetch_lists(*client); !fetched) explain(fetched.error());
  }
  return is_well && !refused_since_ms_;
}

HomeUpdate HomeRefresher::at_node(Client& client, rpc::NodeConnections& quorum, bool wants_chains) {
  const home::SeenNotes before = home::SeenLedgers(client.home()).notes();
  rpc::UpdatedRoots found = follow_roots(client, quorum);
  if (carry_handovers(quorum, found)) found = follow_roots(client, quorum);
  std::erase_if(found.roots, [&](const auto& entry) {
    return std::ranges::count(duties_.roots, entry.first) == 0;
  });
  status::StatusReport report = status::build_report(
      quorum.identity(), client.roster(), found, operations::now_s(),
      status::see_heads(client.home(), client.roster(), found.answers, before),
      status::blames_of(client.home(), client.roster()).value_or(status::BlameFiles{}));
  demand_acme(found.answers, report);

  // Subscribers are not told why a node is silent, since that may name its address.
  for (const status::NodeStatus& node : report.nodes) {
    if (!node.problem.empty()) warn(node.name + ": " + node.problem);
  }

  HomeUpdate update{client.roster(), {}, {}};
  for (const std::string& line : try_orders(quorum, report)) {
    update.seen.extras.causes.push_back({status::Weight::worn, line});
    warn(line);
  }
  status::show(report, client.home(), client.roster(), update.seen);
  for (const std::string& name : duties_.roots) {
    const auto complain = [&](const CommandError& error) {
      const std::string reason = "root " + name + ": " + in_one_line(error);
      update.seen.extras.causes.push_back({status::Weight::broken, reason});
      warn(reason);
    };
    // It asks nobody by now, and says best why a root is missing.
    const auto record = client.newest_root(name, found.answers);
    if (!record) complain(record.error());
    const auto root = std::ranges::find_if(report.roots, [&](const status::RootStatus& candidate) {
      return candidate.record.root == name && candidate.is_pinned;
    });
    if (root == report.roots.end()) continue;
    const auto lacks_chain = [&] { return !chains_.contains(root->record.root_id()); };
    if ((wants_chains || lacks_chain()) && !is_stopping_) {
      const CommandResult<Done> fetched = fetch_chain(client, root->record);
      if (!fetched && lacks_chain()) complain(fetched.error());
    }
    if (auto stored_root = managed_root(client, *root))
      update.roots.push_back(*std::move(stored_root));
  }
  return update;
}

std::vector<std::string> HomeRefresher::try_orders(rpc::NodeConnections& quorum,
                                                   status::StatusReport& report) {
  const std::uint64_t now_ms = rpc::NodeConnections::now_ms();
  std::vector<std::string> lines;
  if (now_ms < try_at_ms_) return lines;
  for (status::RootStatus& root : report.roots) {
    const CommandResult<x509::Issuer> issuer = operations::x509_issuer(root.record);
    if (!root.is_pinned || !issuer) continue;
    for (const Trial& trial : duties_.trials) {
      if (trial.source.root != root.record.root || is_stopping_) continue;
      const std::vector<std::string> more = try_order(quorum, trial, issuer->terms.scope, root);
      lines.insert(lines.end(), more.begin(), more.end());
    }
  }
  if (lines.empty()) try_at_ms_ = now_ms + between_good_trials_ms;
  return lines;
}

CommandResult<ManagedRoot> HomeRefresher::managed_root(Client& client,
                                                       const status::RootStatus& root) {
  const ceremony::EpochRecord& record = root.record;
  QUORATE_TRY(x509::Issuer issuer, operations::x509_issuer(record));
  std::vector<Member> members;
  for (std::size_t i = 0; i < root.members.size(); ++i) {
    members.push_back({root.members[i].name, record.members.members[i].identity.bytes(),
                       root.members[i].is_usable && root.lifecycle.is_in_use()});
  }
  const auto cached = chains_.find(record.root_id());
  const CachedChain chain = cached == chains_.end() ? CachedChain() : cached->second;
  return ManagedRoot{record,
                     operations::blamed_members(client, record),
                     {record.root, record.root_id(), std::move(issuer), record.members.threshold,
                      std::move(members), chain.sent, chain.ends_s}};
}

CommandResult<Done> HomeRefresher::fetch_chain(Client& client,
                                               const ceremony::EpochRecord& record) {
  QUORATE_TRY(const x509::Issuer issuer, operations::x509_issuer(record));
  QUORATE_TRY(const operations::StoredChain stored_chain,
              operations::fetch_x509_chain(client, record, refresh_timeout));
  CachedChain chain;
  if (stored_chain && !stored_chain->chain.certificates.empty()) {
    chain = {x509::intermediates(stored_chain->chain),
             common_validity(stored_chain->chain).valid_before};
    if (chain.sent.empty()) chain.sent = stored_chain->chain.certificates;  // an imported CA's own
  } else {
    QUORATE_TRY(const auto own, operations::fetch_x509_root(client, record, refresh_timeout));
    chain = {{own.der},
             ending_of(own.validity.valid_before, issuer.terms, client.is_imported(record.root),
                       stored_chain)
                 .until_s};
  }
  chains_.insert_or_assign(record.root_id(), std::move(chain));
  return Done{};
}

CommandResult<Done> HomeRefresher::fetch_lists(Client& client) {
  QUORATE_TRY(home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  QUORATE_TRY(const statement::ListRoots roots, operations::known_list_roots(client, stored_trust));
  QUORATE_TRY(const auto home_lists, operations::HomeLists::open(client, stored_trust, roots));
  QUORATE_CHECK(home_lists->exchange().fetch());
  const revocation::KnownLists& lists = home_lists->lists();
  const auto entries = std::make_shared<statement::Entries>();
  for (const auto& [root_id, key] : roots) {
    for (const revocation::SignedList* list : lists.newest(root_id))
      entries->add(list->contents.entries, lists.batches(), statement::Entries::Age::newest);
  }
  for (const auto& [root_id, key] : roots) {
    for (const revocation::SignedList* list : lists.binding_older(root_id, operations::now_s()))
      entries->add(list->contents.entries, lists.batches(), statement::Entries::Age::older);
  }
  for (const std::string& root : duties_.roots) listener_.lists({root, entries});
  return Done{};
}

void HomeRefresher::certify(Client& client, bool is_urgent) {
  if (!duties_.certifying) return;
  Certifying& duty = *duties_.certifying;
  const std::uint64_t now_ms = rpc::NodeConnections::now_ms();
  if (duty.certificate && operations::now_s() < duty.certificate->due_s()) {
    const auto record = client.known_roots().find(duty.source.root);
    if (!record || x509::is_signed_by(duty.certificate->der, record->public_key())) return;
  }
  if (now_ms < certify_at_ms_ && !is_urgent) return;
  auto certificate = request_own_certificate(client, duty.source, duty.host, duty.file);
  if (certificate) {
    duty.certificate = *certificate;
    refused_since_ms_.reset();
    certify_at_ms_ = 0;
    return listener_.certified(*std::move(certificate));
  }
  // Nodes write refusals down, so the pauses grow.
  if (!refused_since_ms_) refused_since_ms_ = now_ms;
  certify_at_ms_ = now_ms + (now_ms - *refused_since_ms_) / 8;
  const std::string reason = "the front end can't get a certificate for " + duty.host + ": " +
                             in_one_line(certificate.error());
  warn(reason);
  listener_.certified(fail(Code::configuration, reason));
}

void HomeRefresher::log_line(Log::Level level, std::string_view line) const {
  const std::uint64_t now_ms = rpc::NodeConnections::now_ms();
  std::erase_if(logged_at_ms_,
                [&](const auto& entry) { return entry.second + repeat_after_ms < now_ms; });
  if (logged_at_ms_.size() < lines_remembered && logged_at_ms_.emplace(line, now_ms).second)
    listener_.log({level, printable(line)});
}

void HomeRefresher::explain(const CommandError& error) const { warn(in_one_line(error)); }

CommandResult<Done> HomeRefresher::confirm(const operations::Question& /*question*/) const {
  return operations::usage(
      "the ACME front end reached a step that needs confirmation, but a service can't prompt; this "
      "is a bug, please report it");
}

}  // namespace quorate::front_end
