#include "node/core/core.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "node/core/planted.h"
#include "node/core/replica_sync.h"
#include "node/ledger/migration.h"
#include "proto/ledger/checkpoint.h"
#include "proto/statement/release.h"
#include "version.h"

namespace quorate::node {

using ed25519::Point;

namespace {

// Returns a warning if --accept-clock has advanced the pruning horizon by more than a day. A
// smaller step is normal, because the operator has to stop the node to pass that flag.
std::optional<std::string> warning_of_raising(std::uint64_t from_ms, std::uint64_t to_ms) {
  constexpr std::uint64_t day_ms = std::uint64_t{24} * 60 * limits::minute_ms;
  if (to_ms <= from_ms + day_ms) return std::nullopt;
  return "--accept-clock has set the horizon forward by " +
         std::to_string((to_ms - from_ms) / 1000) +
         " s: what is old by this clock is now pruned, erased and archived";
}

template <typename T>
Answer as_answer(Answered<T> answered) {
  if (!answered) return Refused{std::move(answered).error()};
  return *std::move(answered);
}

template <typename T>
Answer as_answer(Result<T> result) {
  if (!result) return Refused{refusal(result.error())};
  return *std::move(result);
}

// Like `as_answer()`, but returns nothing if the call must wait for an OIDC provider's keys.
template <typename T>
std::optional<Answer> unless_parked(Answered<T> answered) {
  if (answered) return Answer(*std::move(answered));
  if (answered.error().error.code == Code::provider_pending) return std::nullopt;
  return Refused{std::move(answered).error()};
}

}  // namespace

Core::Core(const Parts& parts, std::unique_ptr<ledger::Ledger> ledger,
           revocation::TrustStore trust_store, std::uint64_t latest_ms)
    : config_(parts.config),
      parts_{config_,       parts.identity, parts.cosigner,    parts.store,    parts.custody,
             parts.entropy, parts.spread,   parts.list_limits, parts.segments, parts.replica},
      ledger_(std::move(ledger)),
      journal_(*ledger_, parts.identity, parts.entropy, latest_ms),
      trust_store_(std::move(trust_store)) {}

Core::~Core() = default;

Result<std::unique_ptr<Core>> Core::start(const Parts& parts, PolicyFiles policy, const Now& now,
                                          ClockConfirmation clock_confirmation) {
  sql::Database& database = parts.store.database();
  QUORATE_INVARIANT(parts.replica.has_value() == (database.server() != nullptr));
  std::unique_ptr<Core> core;
  {
    QUORATE_TRY(const LockForStart lock, LockForStart::take(database));
    QUORATE_TRY(
        auto ledger,
        ledger::Ledger::open(database, ledger::origin_of(parts.config.quorum, parts.config.name),
                             parts.identity.public_key()));
    QUORATE_TRY(const std::uint64_t latest, ledger->last_record_ms());
    QUORATE_TRY(revocation::TrustStore trust_store,
                revocation::TrustStore::open(database, parts.list_limits));
    core.reset(new Core(parts, std::move(ledger), std::move(trust_store),
                        clock_confirmation == ClockConfirmation::given ? 0 : latest));
    policy.follow = parts.config.follow;
    QUORATE_CHECK(core->policy_.take_unrecorded(std::move(policy)));
    QUORATE_CHECK(core->policy_.refresh());
  }
  if (parts.earlier_card) core->cards_.continue_after(*parts.earlier_card, now.wall_ms / 1000);
  core->cards_.describe_self(core->config_, now.wall_ms / 1000);
  if (parts.replica) {
    QUORATE_TRY(core->replica_sync_, ReplicaSync::open(*core, clock_confirmation));
    QUORATE_CHECK(core->replica_sync_->try_to_start(now));
  } else {
    QUORATE_CHECK(core->begin_serving(now, clock_confirmation));
  }
  return core;
}

Status Core::begin_serving(const Now& now, ClockConfirmation clock_confirmation) {
  const bool is_vouched = clock_confirmation == ClockConfirmation::given;
  const Maintenance::Time moment = time_for_maintenance(now);
  QUORATE_TRY(const ledger::Tree found, ledger_->tree());
  QUORATE_TRY(const std::uint64_t latest, ledger_->last_record_ms());
  QUORATE_TRY(const auto horizon_ms, store::Horizon(store_.database()).time_ms());
  QUORATE_CHECK(maintenance_.load(
      moment, is_vouched ? Maintenance::Confirmed::yes : Maintenance::Confirmed::no));
  journal_.set_horizon_ms(maintenance_.horizon_ms());
  if (!is_vouched) journal_.note_record_of(latest);
  if (const auto time = journal_.validation_time_ms(now.wall_ms); !time) {
    return fail(time.error().code,
                time.error().message + ", or confirm it once with --accept-clock");
  }
  trust_store_.set_time(time_s(journal_, now));
  ceremonies_.watch_clock(now.wall_ms, now.clocks.monotonic_ms);
  QUORATE_CHECK(ceremonies_.start(now.wall_ms));
  QUORATE_CHECK(pending_.load());
  QUORATE_CHECK(cards_.load());
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(upgrade_format(store_, found.size, std::min(latest, now.wall_ms)));
  QUORATE_CHECK(maintenance_.begin(moment));
  // Rate-limit buckets with a timestamp in the future were used while the clock was wrong. Reset
  // them, because they would not refill until the corrected clock reached that time.
  if (is_vouched) QUORATE_CHECK(store_.buckets().forget_used(now.wall_ms + 1));
  QUORATE_CHECK(record_start(now));
  QUORATE_CHECK(transaction.commit());
  // Serials are loaded after the commit, because SQLite refuses further writes in a transaction
  // that has read a damaged page.
  QUORATE_CHECK(store_.verdicts().serials().load());
  update_packs();
  if (auto warning = maintenance_.warning_of_lowering()) alarms_.push_back(*std::move(warning));
  if (is_vouched && found.size > 0) {
    if (auto warning = warning_of_raising(horizon_ms.value_or(latest), now.wall_ms))
      alarms_.push_back(*std::move(warning));
  }
  // Ceremonies that expired during the downtime are ended only now, so that no ledger record falls
  // between the previous stop record and this start record.
  QUORATE_CHECK(ceremonies_.tidy(now.wall_ms));
  QUORATE_CHECK(roots_.load(now));
  QUORATE_IF_PLANTED(nonces_on_disk, PlantedInCore::restore_nonces(store_, parts_.custody));
  QUORATE_IF_PLANTED(old_epoch_with_new_share,
                     (void)PlantedInCore::take_confirmed_shares(roots_, parts_));
  return Done{};
}

Status Core::record_start(const Now& now) {
  QUORATE_CHECK(policy_.refresh());
  QUORATE_TRY(const ledger::Tree found, ledger_->tree());
  QUORATE_CHECK(journal_.start(
      {std::string(version), policy_.policy().policies(), found.size, found.root}, now.wall_ms));
  QUORATE_CHECK(policy_.record_at_start(found.size, now));
  if (replica_sync_) QUORATE_CHECK(replica_sync_->set_settings());
  return journal_.seal();
}

Status Core::reload(Result<PolicyFiles> files, const config::NodeConfig& config, const Now& now) {
  Status status = Done{};
  if (files) files->follow = config.follow;
  if (!files) {
    status = Unexpected(files.error());
  } else if (replica_sync_) {
    status = replica_sync_->take_policy(*std::move(files), config, now);
  } else {
    status = policy_.take(*std::move(files), [] { return Status(Done{}); }, now);
  }
  policy_.note_reload(status);
  return status;
}

// Applying the policy is the only step that can fail. It comes first to keep the reload atomic.
Result<std::vector<std::string>> Core::reload_all(Result<NodeFiles> files, const Now& now) {
  if (!files) return Unexpected(reload(Unexpected(files.error()), now).error());
  config::Applied applied = config::apply_changes(config_, std::move(files->config));
  QUORATE_CHECK(reload(std::move(files->policy), applied.config, now));
  for (const config::Client& client : config_.clients) {
    if (applied.config.find_client(client.identity) == nullptr)
      parts_.custody.drop_nonces_of_peer(client.identity.bytes());
  }
  config_ = std::move(applied.config);
  cards_.describe_self(config_, now.wall_ms / 1000);
  return std::move(applied.needs_restart);
}

Admission Core::admission() const {
  Admission out{{}, clients_.admits_guests()};
  for (const config::Client& client : config_.clients) out.clients.insert(client.identity);
  if (policy_.merged() == nullptr) return out;
  for (const auto& [identity, client] : policy_.merged()->clients())
    out.clients.insert(out.clients.end(), identity);
  for (const auto& [identity, token] : policy_.merged()->tokens()) out.clients.insert(identity);
  return out;
}

wire::Health Core::report_health(const Now& now) {
  if (replica_sync_) return replica_sync_->report_health(now);
  (void)policy_.refresh();  // a failure appears as a fault in the report
  return health_.report(now);
}

bool Core::take_replica_changes() { return replica_sync_ && replica_sync_->take_replica_changes(); }

std::vector<std::string> Core::take_alarms() {
  std::vector<std::string> alarms = std::exchange(alarms_, {});
  for (std::string& alarm : ceremonies_.take_alarms()) alarms.push_back(std::move(alarm));
  for (std::string& alarm : policy_.take_alarms()) alarms.push_back(std::move(alarm));
  if (auto failed = store_.database().take_alarm()) alarms.push_back(*std::move(failed));
  return alarms;
}

Status Core::stop(const Now& now) {
  return replica_sync_ ? replica_sync_->stop(now) : record_stop(now);
}

Status Core::record_stop(const Now& now) {
  QUORATE_CHECK(verdict_writer_.record_count(now));
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(maintenance_.keep());
  QUORATE_CHECK(journal_.stop(now.wall_ms));
  QUORATE_CHECK(journal_.seal());
  return transaction.commit();
}

bool Core::maintain(const Now& now) {
  return replica_sync_ ? replica_sync_->maintain(now) : work_on_maintenance(now);
}

bool Core::work_on_maintenance(const Now& now) {
  const bool is_more_due =
      maintenance_.work(time_for_maintenance(now), {config_.keep_texts_s, config_.archive_after_s});
  journal_.set_horizon_ms(maintenance_.horizon_ms());
  return is_more_due;
}

std::optional<Answer> Core::handle_acme(const ClientCall& incoming, const Now& now) {
  if (replica_sync_) return replica_sync_->handle_acme(incoming, now);
  trust_store_.set_time(time_s(journal_, now));
  (void)store_.database().recover();  // see `answer_all()`
  if (const Status read = policy_.refresh(); !read) return Refused{refusal(read.error())};
  return acme_.answer(incoming, now);
}

std::vector<std::optional<Answer>> Core::handle(std::span<const ClientCall> calls, const Now& now,
                                                std::vector<RsaWork>* deferred,
                                                std::vector<PostponedStep>* postponed) {
  if (replica_sync_) return replica_sync_->handle(calls, now, deferred, postponed);
  Slots slots = answer_all(calls, now, deferred, postponed);
  if (health_.note_answers(calls, slots)) store_.verdicts().serials().suspect_packs();
  update_packs();
  return slots;
}

void Core::update_packs() {
  if (auto warning = store_.verdicts().serials().update_packs())
    alarms_.push_back(*std::move(warning));
}

// Processes the calls in order. Signing requests accumulate in one open transaction, which is
// committed before any other call that may write, and at the end. `Commit` calls are served last,
// because a new nonce pair could evict one that a request in this batch still needs.
Slots Core::answer_all(std::span<const ClientCall> calls, const Now& now,
                       std::vector<RsaWork>* deferred, std::vector<PostponedStep>* postponed) {
  Slots slots(calls.size());
  maintenance_.count_calls(calls.size());
  ceremonies_.watch_clock(now.wall_ms, now.clocks.monotonic_ms);
  trust_store_.set_time(time_s(journal_, now));
  handovers_.tidy(time_s(journal_, now));
  // After a failure the database refuses reads too. Recover first, so that the first call after the
  // disk is fixed succeeds. If recovery fails, the next access reports the error.
  (void)store_.database().recover();

  // If this write fails, so would a verdict. Only `Describe` is then served, to report the fault.
  const Status disk =
      verdict_writer_.is_count_due(now) ? verdict_writer_.record_count(now) : Done{};
  Signing::Batch batch;
  batch.deferred = deferred;
  if (disk) {
    expire(now);
    (void)roots_.load(now);  // on failure, `Roots::signer()` refuses every root
    signing_.decode_commitments(batch, calls);
    if (replica_sync_) signing_.read_ahead(batch, calls, guests_, now);
  }
  const std::uint64_t revision = policy_.revision();
  std::vector<std::size_t> commits;
  for (std::size_t index = 0; index < calls.size(); ++index) {
    const ClientCall& incoming = calls[index];
    // Refresh for every call, because the previous call may have failed to store its changes.
    const Status ready = disk ? policy_.refresh() : disk;
    if (const Answered<Done> admitted = guests_.admit(incoming, now); !admitted) {
      slots[index] = Refused{admitted.error()};
    } else if (!ready && !std::holds_alternative<Describe>(incoming.call)) {
      slots[index] = Refused{refusal(ready.error())};
    } else if (std::holds_alternative<Commit>(incoming.call)) {
      commits.push_back(index);
    } else if (const auto* const call = std::get_if<SignCall>(&incoming.call)) {
      signing_.begin(batch, index, incoming.client, *call, now, slots);
      if (QUORATE_SOMETIMES("core: batch of one")) signing_.commit_batch(batch, now, slots);
    } else {
      // ACME calls and visits write nothing, so the batch's transaction can stay open.
      if (!is_for_acme(incoming.call) && !std::holds_alternative<Visit>(incoming.call))
        signing_.commit_batch(batch, now, slots);
      std::optional<containers::BackgroundJob> job;
      slots[index] = answer(incoming, now, postponed != nullptr ? &job : nullptr);
      if (postponed != nullptr && job) {
        slots[index].reset();
        postponed->push_back({index, *std::move(job)});
      }
    }
  }
  if (!disk) return slots;
  signing_.commit_batch(batch, now, slots);
  signing_.answer_commits(calls, commits, now, slots);
  // On failure, obsolete change requests stay in the inbox until the next change or their expiry.
  if (policy_.revision() != revision && !policy_.is_stale())
    (void)pending_.close_changes(*policy_.changes(), now);
  for (const ClientCall& incoming : calls) {
    if (!clients_.is_guest(incoming.client)) roots_.note_client(incoming, now);
  }
  return slots;
}

std::optional<Answer> Core::answer(const ClientCall& incoming, const Now& now,
                                   std::optional<containers::BackgroundJob>* job) {
  const Point& client = incoming.client;
  const auto route = [&]<typename What>(const What& call) -> std::optional<Answer> {
    if constexpr (std::is_same_v<What, Describe>) {
      Result<Description> described = describer_.answer(client, call, now);
      if (described && replica_sync_ && !clients_.is_guest(client))
        replica_sync_->add_health(described->health, call);
      return as_answer(std::move(described));
    } else if constexpr (std::is_same_v<What, Stamp> || std::is_same_v<What, Validate>) {
      return acme_.answer(incoming, now);
    } else if constexpr (std::is_same_v<What, Visit>) {
      return unless_parked(guests_.answer(client, call, now));
    } else if constexpr (std::is_same_v<What, InboxCall>) {
      return unless_parked(pending_.answer(client, call, now));
    } else if constexpr (std::is_same_v<What, CeremonyCall>) {
      return as_answer(ceremony_calls_.answer(client, call, now, job));
    } else if constexpr (std::is_same_v<What, Give> || std::is_same_v<What, Take>) {
      return as_answer(ceremony_calls_.answer(client, call, now));
    } else if constexpr (std::is_same_v<What, Publish> || std::is_same_v<What, CardsCall>) {
      return as_answer(publishing_.answer(client, call, now));
    } else if constexpr (std::is_same_v<What, TrustDocumentQuery>) {
      const bool is_audit = call.type == statement::stored_statement_type;
      return as_answer(is_audit ? audit_.stored_statement(client, call)
                                : publishing_.answer(client, call));
    } else if constexpr (std::is_same_v<What, History>) {
      return as_answer(audit_.answer(client, call));
    } else if constexpr (std::is_same_v<What, Cosign>) {
      return as_answer(audit_.answer(call, now));
    } else if constexpr (std::is_same_v<What, Trial>) {
      return as_answer(health_.answer(client, call, now));
    } else {
      static_assert(std::is_same_v<What, Commit> || std::is_same_v<What, SignCall>);
      QUORATE_INVARIANT(false);  // `answer_all()` handles these two itself
    }
  };
  return std::visit(route, incoming.call);
}

// Removes expired pending requests and ceremonies, at most once a minute while that succeeds. A
// ceremony's leader may never return, and the ceremony's key must not stay in the HSM for that
// reason. Disk errors are ignored here, because the next step that needs the disk reports them.
void Core::expire(const Now& now) {
  if (now.wall_ms >= expired_ms_ && now.wall_ms - expired_ms_ < limits::minute_ms) return;
  (void)pending_.tidy(time_s(journal_, now));  // expired requests are hidden even if this fails
  if (ceremonies_.tidy(now.wall_ms)) expired_ms_ = now.wall_ms;
}

}  // namespace quorate::node
