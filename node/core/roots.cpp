#include "node/core/roots.h"

#include <algorithm>

#include "proto/ceremony/format.h"
#include "proto/statement/request.h"

namespace quorate::node {

using store::SeenClient;

namespace {

constexpr std::uint64_t day_s = std::uint64_t{24} * 3600;
constexpr std::uint64_t old_clients_remembered_s = 30 * day_s;
constexpr std::uint64_t client_noted_every_s = 3600;

std::string disabled_reason(const std::string& root, const ceremony::TakenRetirement& shutdown) {
  const std::string ends = ceremony::format_minute(shutdown.ends);
  if (shutdown.retirement.what == ceremony::Retirement::What::drill) {
    return "root " + root + " is turned off for a drill until " + ends +
           ": tell its operators that you rely on it";
  }
  if (shutdown.ends == ceremony::ends_on_confirmation)
    return "root " + root + " is being retired: if you rely on it, tell its operators now";
  return "root " + root + " is being retired: if you rely on it, tell its operators before " + ends;
}

// An X.509 root that is turned off still signs CRLs. Its certificates remain valid, and servers
// would reject them all once the CRL expired. A `Commit` (null `request`) is allowed too, because
// the commitments may be for a CRL.
bool signs_while_turned_off(const ceremony::EpochRecord& record, const Bytes* request) {
  if (record.terms.empty() || QUORATE_PLANTED(retiring_stops_crl)) return false;
  if (request == nullptr) return true;
  const Result<statement::Request> decoded = statement::decode_request(*request);
  if (!decoded) return false;
  const Result<statement::Statement> stmt = statement::parse(decoded->statement);
  return stmt && is_crl(stmt->kind);
}

// Returns whether this node has confirmed an unfinished ceremony for `epoch`. A forged signed
// transcript may have marked that epoch as forgotten, although the real transcript is still to
// come.
bool has_confirmed(store::Store& store, const std::string& root, std::uint64_t epoch) {
  const auto rows = store.ceremonies().unfinished(root);
  return rows && std::ranges::any_of(*rows, [&](const store::CeremonyRow& row) {
           const auto record = ceremony::decode_epoch_record(row.record);
           return record && record->members.epoch == epoch;
         });
}

}  // namespace

Status Roots::load(const Now& now) {
  const bool were_old = std::exchange(are_old_, true);
  QUORATE_CHECK(ceremonies_.update_roots(now.wall_ms));
  if (ceremonies_.take_change() || were_old) {
    std::map<RootId, Root> roots;
    revocation::KnownRoots known;
    for (const auto& [root_name, stored] : ceremonies_.roots()) {
      const RootId& id = stored.record.root_id();
      Root root{stored, stored.record.signs_in_sessions() ? std::optional(stored.record.quorum())
                                                          : std::nullopt};
      QUORATE_TRY(const auto seen, store::seen_clients(store_.database(), id));
      for (const SeenClient& client : seen)
        root.seen.emplace(std::pair(client.why, client.identity), client);
      roots.emplace(id, std::move(root));
      known.emplace(id, revocation::KnownRoot{root_name, stored.record.purpose,
                                              stored.lifecycle.is_imported()});
    }
    roots_ = std::move(roots);
    trust_store_.know_roots(std::move(known));
  }
  are_old_ = false;
  return Done{};
}

Status Roots::check_read() const {
  if (are_old_) return fail(Code::io, "this node can't read its roots from its database");
  return Done{};
}

const Root* Roots::find(const RootId& id) const {
  const auto found = roots_.find(id);
  return found == roots_.end() ? nullptr : &found->second;
}

Answered<const Root*> Roots::signer(const RootId& id, std::uint64_t epoch, const Bytes* request,
                                    const Now& now) const {
  QUORATE_CHECK(check_read());
  const auto found = roots_.find(id);
  if (found == roots_.end())
    return refuse(Code::unknown_root, "this node has no share of that root");
  const Root& root = found->second;
  if (root.state == Root::State::retired) QUORATE_CHECK(root.check_share());
  const bool is_removed = root.state == Root::State::removed;
  const auto* shutdown = root.turned_off_by(time_s(journal_, now));
  if (shutdown != nullptr && !is_removed && !signs_while_turned_off(root.record, request)) {
    return refuse(Code::root_retired, disabled_reason(root.record.root, *shutdown));
  }
  const std::uint64_t active = root.record.members.epoch;
  if (epoch > active && epoch == root.lifecycle.forgotten_epoch &&
      !has_confirmed(store_, root.record.root, epoch)) {  // no signed transcript would help
    return refuse(Code::rolled_back,
                  "this node does not remember that epoch: `quorate status` says what to do");
  }
  if (epoch != active || is_removed) {
    Refusal other{
        {epoch <= active ? Code::epoch_ahead : Code::epoch_behind,
         "root " + root.record.root + " is in epoch " + std::to_string(active) +
             (is_removed ? ", without this node" : " here, not " + std::to_string(epoch))}};
    other.epoch = active;
    return Unexpected(std::move(other));
  }
  QUORATE_CHECK(root.check_share());
  QUORATE_CHECK(root.check_handed_over());
  return &root;
}

Answered<const Root*> Roots::current_signer(const RootId& id, const Bytes& request,
                                            const Now& now) const {
  const Root* const root = find(id);
  return signer(id, root != nullptr ? root->record.members.epoch : 0, &request, now);
}

void Roots::note_client(const ClientCall& incoming, const Now& now) {
  const auto* commit = std::get_if<Commit>(&incoming.call);
  const auto* sign = std::get_if<SignCall>(&incoming.call);
  if (commit == nullptr && sign == nullptr) return;
  const auto found = roots_.find(commit != nullptr ? commit->root : sign->root);
  if (found == roots_.end()) return;
  Root& root = found->second;
  const std::uint64_t now_s = time_s(journal_, now);
  const auto* shutdown = root.turned_off_by(now_s);
  if (shutdown != nullptr &&
      signs_while_turned_off(root.record, sign != nullptr ? &sign->request : nullptr))
    return;
  SeenClient seen{
      shutdown != nullptr ? SeenClient::Cause::turned_away : SeenClient::Cause::old_release,
      incoming.client.bytes(),
      shutdown != nullptr ? shutdown->retirement.from : root.record.members.epoch, now_s};
  const auto before = root.seen.find({seen.why, seen.identity});
  const bool is_noted = before != root.seen.end() && before->second.period == seen.period;
  if (shutdown == nullptr && incoming.protocol != encoding::Protocol::v1) {
    // The client has been upgraded. Several machines may share its identity, so the entry is
    // cleared only after a day without a recorded version 1 call.
    if (!is_noted || now_s < before->second.time_s + day_s) return;
    seen.period = 0;
  } else {
    const bool is_left_behind =
        shutdown == nullptr && (commit != nullptr ? commit->epoch : sign->epoch) != seen.period;
    if (is_left_behind || (is_noted && now_s < before->second.time_s + client_noted_every_s))
      return;
  }
  // Errors are ignored. No response depends on this write, and the client's next call retries it.
  auto transaction = store_.begin();
  if (transaction && store::put_seen_client(store_.database(), found->first, seen) &&
      transaction->commit()) {
    root.seen.insert_or_assign({seen.why, seen.identity}, seen);
  }
}

RootLine Roots::line_of(const Root& root, std::uint64_t now_s) const {
  RootLine line{ceremony::encode(root.record), reported_state(root.state), root.lifecycle};
  const auto* in_force = root.turned_off_by(now_s);
  if (root.state == Root::State::active) {
    const std::string problem = root.share ? custody_.share_problem(root.share->key()) : "";
    if (in_force != nullptr) line.state = wire::RootState::retiring;
    if (!root.lifecycle.handovers.empty()) line.state = wire::RootState::handover_pending;
    if (!problem.empty()) line.state = OpenEnum<wire::RootState>::from_text(problem);
  }
  line.lifecycle.refresh_due = root.refresh_due(config_.refresh_every_s, now_s);

  std::uint64_t last_began = 0;
  for (const ceremony::TakenRetirement& shutdown : root.lifecycle.retirements) {
    if (shutdown.retirement.from <= now_s) last_began = shutdown.retirement.from;
  }
  if (in_force != nullptr) last_began = in_force->retirement.from;
  std::erase_if(line.lifecycle.retirements, [&](const ceremony::TakenRetirement& shutdown) {
    const bool is_over =
        shutdown.retirement.what == ceremony::Retirement::What::drill && shutdown.ends <= now_s;
    return shutdown.retirement.from != last_began && (shutdown.is_taken_back || is_over);
  });

  if (root.seen.empty()) return line;
  for (const config::Client& client : config_.clients) {
    const auto old = root.seen.find({SeenClient::Cause::old_release, client.identity.bytes()});
    if (old != root.seen.end() && old->second.period == root.record.members.epoch &&
        now_s < old->second.time_s + old_clients_remembered_s) {
      line.lifecycle.old_clients.push_back(client.name);
    }
    const auto away = root.seen.find({SeenClient::Cause::turned_away, client.identity.bytes()});
    if (away != root.seen.end() && away->second.period >= last_began)
      line.lifecycle.turned_away.push_back(client.name);
  }
  return line;
}

std::vector<custody::RsaShareRef> Roots::rsa_shares() const {
  std::vector<custody::RsaShareRef> shares;
  for (const auto& [id, root] : roots_) {
    if (root.record.algorithm() == ceremony::Algorithm::rsa && root.check_share())
      shares.push_back(root.rsa_share());
  }
  return shares;
}

std::vector<wire::HealthFault> Roots::faults_of_shares() const {
  std::vector<wire::HealthFault> out;
  for (const auto& [id, root] : roots_) {
    if (root.is_given_up()) continue;
    Status usable = root.check_share();
    if (usable) usable = root.check_handed_over();
    if (usable && root.share) {
      const std::string problem = custody_.share_problem(root.share->key());
      if (!problem.empty()) usable = fail(Code::custody_unavailable, problem);
    }
    if (usable) continue;
    out.push_back({usable.error().code, root.record.root, usable.error().message, true});
  }
  return out;
}

}  // namespace quorate::node
