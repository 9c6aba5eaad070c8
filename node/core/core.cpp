#include "node/core/core.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "node/core/limits.h"
#include "node/core/planted.h"
#include "node/core/sharing.h"
#include "node/ledger/migration.h"
#include "proto/ledger/checkpoint.h"
#include "version.h"

namespace quorate::node {

using ed25519::Point;

namespace {

// Less than a day is usual: the node was stopped for the operator to vouch.
std::optional<std::string> warning_of_raising(std::uint64_t from_ms, std::uint64_t to_ms) {
  constexpr std::uint64_t day_ms = std::uint64_t{24} * 60 * limits::minute_ms;
  if (to_ms <= from_ms + day_ms) return std::nullopt;
  return "--accept-clock has set the horizon forward by " +
         std::to_string((to_ms - from_ms) / 1000) +
         " s: what is old by this clock is now pruned, erased and archived";
}

}  // namespace

// By the clock since boot, which counts the time that a machine sleeps. Nobody can set it either.
Maintenance::Time Core::time_for_maintenance(const Now& now) {
  return {now.wall_ms, static_cast<std::int64_t>(now.wall_ms) - now.clocks.wall_minus_boot_ms};
}

Core::Core(const Parts& parts, std::unique_ptr<ledger::Ledger> ledger, trust::HeldTrust held_trust,
           std::uint64_t latest_ms)
    : config_(parts.config),
      parts_{config_,       parts.identity, parts.cosigner,    parts.store,    parts.custody,
             parts.entropy, parts.spread,   parts.list_limits, parts.segments, parts.replica},
      ledger_(std::move(ledger)),
      cosigner_(parts.store, ledger_->origin()),
      journal_(*ledger_, parts.identity, parts.entropy, latest_ms),
      verdicts_(parts.store, *ledger_, journal_, parts.identity),
      maintenance_(parts.store, *ledger_, parts.segments),
      held_trust_(std::move(held_trust)),
      ceremonies_(config_, parts.identity, parts.store, parts.custody, journal_, held_trust_),
      handovers_(parts.identity, parts.store, held_trust_, ceremonies_),
      cards_(parts.store, parts.identity, parts.cosigner.public_key()),
      inbox_(parts.store),
      passes_(signing::pair_life_ms),
      sessions_(limits::session_window_ms, limits::remembered),
      commits_(limits::second_ms, limits::remembered),
      pairs_(limits::second_ms, limits::remembered),
      strangers_(limits::minute_ms, limits::remembered),
      refused_publishes_(limits::minute_ms, limits::remembered),
      idle_publishes_(limits::minute_ms, limits::remembered),
      notes_(limits::minute_ms, limits::remembered),
      fetches_(limits::minute_ms, limits::remembered),
      certificates_(limits::minute_ms, limits::remembered),
      unapproved_(limits::minute_ms, limits::remembered),
      all_refusals_(limits::minute_ms, 1),
      approvals_(limits::minute_ms, limits::remembered),
      stamps_(limits::minute_ms, limits::remembered),
      asked_validations_(limits::minute_ms, limits::remembered),
      validation_results_(limits::minute_ms, limits::remembered),
      brought_cards_(limits::minute_ms, limits::remembered),
      brought_requests_(limits::minute_ms, limits::remembered),
      inbox_asks_(limits::minute_ms, limits::remembered),
      trials_(limits::minute_ms, limits::remembered),
      validations_(parts.identity) {}

Core::~Core() = default;

Result<std::unique_ptr<Core>> Core::start(const Parts& parts, PolicyFiles policy, const Now& now,
                                          ClockWord word) {
  store::Database& database = parts.store.database();
  QUORATE_INVARIANT(parts.replica.has_value() == (database.server() != nullptr));
  std::unique_ptr<Core> core;
  {
    QUORATE_TRY(const LockForStart lock, LockForStart::take(database));
    QUORATE_TRY(
        auto ledger,
        ledger::Ledger::open(database, record::origin_of(parts.config.quorum, parts.config.name),
                             parts.identity.public_key()));
    QUORATE_TRY(const std::uint64_t latest, ledger->last_record_ms());
    QUORATE_TRY(trust::HeldTrust held_trust, trust::HeldTrust::open(database, parts.list_limits));
    core.reset(new Core(parts, std::move(ledger), std::move(held_trust),
                        word == ClockWord::given ? 0 : latest));
  }
  QUORATE_CHECK(core->take_policy_unrecorded(std::move(policy)));
  if (parts.earlier_card) core->cards_.continue_after(*parts.earlier_card, now.wall_ms / 1000);
  core->cards_.describe_self(core->config_, now.wall_ms / 1000);
  if (parts.replica) {
    QUORATE_TRY(core->sharing_, Sharing::open(*core, word));
    QUORATE_CHECK(core->sharing_->try_to_start(now));
  } else {
    QUORATE_CHECK(core->begin_serving(now, word));
  }
  return core;
}

Status Core::begin_serving(const Now& now, ClockWord word) {
  store::Store& store = parts_.store;
  const bool is_vouched = word == ClockWord::given;
  const Maintenance::Time moment = time_for_maintenance(now);
  QUORATE_TRY(const ledger::Tree found, ledger_->tree());
  QUORATE_TRY(const std::uint64_t latest, ledger_->last_record_ms());
  QUORATE_TRY(const auto horizon_ms, store::Horizon(store.database()).time_ms());
  QUORATE_CHECK(
      maintenance_.load(moment, is_vouched ? Maintenance::Vouched::yes : Maintenance::Vouched::no));
  journal_.set_horizon_ms(maintenance_.horizon_ms());
  if (!is_vouched) journal_.note_record_of(latest);
  if (const auto time = journal_.judging_time_ms(now.wall_ms); !time) {
    return fail(time.error().code,
                time.error().message + ", or vouch for it once with --accept-clock");
  }
  held_trust_.set_time(time_s(now));
  ceremonies_.watch_clock(now.wall_ms, now.clocks.monotonic_ms);
  QUORATE_CHECK(ceremonies_.start(now.wall_ms));
  QUORATE_CHECK(inbox_.load());
  QUORATE_CHECK(cards_.load());
  QUORATE_TRY(store::Transaction transaction, store.begin());
  QUORATE_CHECK(migration::upgrade(store, found.size, std::min(latest, now.wall_ms)));
  QUORATE_CHECK(store.verdicts().serials().load());
  QUORATE_CHECK(maintenance_.begin(moment));
  // They would not refill until the clock is where it wrongly was.
  if (is_vouched) QUORATE_CHECK(store.buckets().forget_used(now.wall_ms + 1));
  QUORATE_CHECK(record_start(now));
  QUORATE_CHECK(transaction.commit());
  if (auto warning = maintenance_.warning_of_lowering()) alarms_.push_back(*std::move(warning));
  if (is_vouched && found.size > 0) {
    if (auto warning = warning_of_raising(horizon_ms.value_or(latest), now.wall_ms))
      alarms_.push_back(*std::move(warning));
  }
  // What expired meanwhile ends after the start: nothing stands between a stop and what the start
  // found.
  QUORATE_CHECK(ceremonies_.tidy(now.wall_ms));
  QUORATE_CHECK(load_roots(now));
  QUORATE_IF_PLANTED(nonces_on_disk, Planted::restore_nonces(*this));
  QUORATE_IF_PLANTED(old_epoch_with_new_share, (void)Planted::take_confirmed_shares(*this));
  return Done{};
}

Status Core::record_start(const Now& now) {
  QUORATE_TRY(const ledger::Tree found, ledger_->tree());
  QUORATE_CHECK(journal_.start({std::string(version), policy_.policies(), found.size, found.root},
                               now.wall_ms));
  QUORATE_CHECK(record_people(policy_.people_json(), policy_.people_json(), found.size, now));
  QUORATE_CHECK(keep_profiles(policy_, found.size));
  if (sharing_) QUORATE_CHECK(sharing_->set_settings());
  return journal_.seal();
}

bool Core::take_news_of_roots() { return sharing_ && sharing_->take_news_of_roots(); }

std::vector<std::string> Core::take_alarms() {
  std::vector<std::string> alarms = std::exchange(alarms_, {});
  for (std::string& alarm : ceremonies_.take_alarms()) alarms.push_back(std::move(alarm));
  if (auto failed = parts_.store.database().take_alarm()) alarms.push_back(*std::move(failed));
  return alarms;
}

Status Core::stop(const Now& now) { return sharing_ ? sharing_->stop(now) : record_stop(now); }

Status Core::record_stop(const Now& now) {
  QUORATE_CHECK(flush_refusals(now));
  QUORATE_TRY(store::Transaction transaction, parts_.store.begin());
  QUORATE_CHECK(maintenance_.keep());
  QUORATE_CHECK(journal_.stop(now.wall_ms));
  QUORATE_CHECK(journal_.seal());
  return transaction.commit();
}

bool Core::maintain(const Now& now) {
  return sharing_ ? sharing_->maintain(now) : work_on_maintenance(now);
}

bool Core::work_on_maintenance(const Now& now) {
  const bool is_more_due =
      maintenance_.work(time_for_maintenance(now), {config_.keep_texts_s, config_.archive_after_s});
  journal_.set_horizon_ms(maintenance_.horizon_ms());
  return is_more_due;
}

std::vector<std::optional<Answer>> Core::handle(std::span<const Asked> asks, const Now& now,
                                                std::vector<RsaWork>* deferred,
                                                std::vector<PostponedStep>* postponed) {
  return sharing_ ? sharing_->handle(asks, now, deferred, postponed)
                  : answer_all(asks, now, deferred, postponed);
}

Core::Slots Core::answer_all(std::span<const Asked> asks, const Now& now,
                             std::vector<RsaWork>* deferred,
                             std::vector<PostponedStep>* postponed) {
  Slots slots(asks.size());
  maintenance_.count_asks(asks.size());
  ceremonies_.watch_clock(now.wall_ms, now.clocks.monotonic_ms);
  held_trust_.set_time(time_s(now));
  handovers_.tidy(time_s(now));
  // A file that failed once refuses to be read, too: without this the first ask after the disk is
  // well again would be refused. Where it is not well, whoever needs the disk says so.
  (void)parts_.store.database().recover();

  if (uncounted_refusals_ > 0 && uncounted_since_ms_ + limits::minute_ms <= now.wall_ms) {
    // A disk that fails here would fail at the next verdict too. The node must still say so.
    if (const Status flushed = flush_refusals(now); !flushed) {
      for (std::size_t index = 0; index < asks.size(); ++index)
        slots[index] = answer_without_disk(asks[index], flushed.error(), now);
      return slots;
    }
  }
  expire_ceremonies(now);
  (void)load_roots(now);  // find_root() refuses while it fails
  Batch batch;
  batch.deferred = deferred;
  decode_commitments(batch, asks);
  if (sharing_) read_ahead(batch, asks, now);
  std::vector<std::size_t> commits;
  for (std::size_t index = 0; index < asks.size(); ++index) {
    const Point& client = asks[index].client;
    if (const Answered<Done> admitted = admit(asks[index], now); !admitted) {
      slots[index] = refused(admitted.error());
      continue;
    }
    std::visit(
        [&](const auto& ask) {
          using What = std::decay_t<decltype(ask)>;
          if constexpr (std::is_same_v<What, Stamp> || std::is_same_v<What, Validate>) {
            slots[index] = answer_acme(asks[index], now);  // writes nothing, so the batch goes on
          } else if constexpr (std::is_same_v<What, Visit>) {
            slots[index] = answer_visit(client, ask, now);  // the same
          } else if constexpr (std::is_same_v<What, InboxAsk>) {
            commit_batch(batch, now, slots);
            slots[index] = answer_inbox(client, ask, now);
          } else if constexpr (std::is_same_v<What, CeremonyAsk>) {
            commit_batch(batch, now, slots);
            std::optional<BackgroundJob> job;
            slots[index] = answer(client, ask, now, postponed != nullptr ? &job : nullptr);
            if (postponed != nullptr && job) {
              slots[index].reset();
              postponed->push_back({index, *std::move(job)});
            }
          } else if constexpr (std::is_same_v<What, Commit>) {
            commits.push_back(index);  // last: a new pair may displace one that this batch needs
          } else if constexpr (std::is_same_v<What, SignAsk>) {
            begin_signing(batch, index, client, ask, now, slots);
            if (QUORATE_SOMETIMES("core: batch of one")) commit_batch(batch, now, slots);
          } else {
            commit_batch(batch, now, slots);
            slots[index] = answer(client, ask, now);
          }
        },
        asks[index].ask);
  }
  commit_batch(batch, now, slots);
  answer_commits(asks, commits, now, slots);
  for (const Asked& asked : asks) note_client(asked, now);
  return slots;
}

Answer Core::answer_without_disk(const Asked& asked, const Error& failure, const Now& now) {
  if (const Answered<Done> admitted = admit(asked, now); !admitted)
    return refused(admitted.error());
  const auto* describe = std::get_if<Describe>(&asked.ask);
  return describe != nullptr ? answer(asked.client, *describe, now)
                             : Answer(refused(refusal(failure)));
}

// Whoever led a ceremony may never come back: its key must not stay in the token for that. A disk
// that fails here fails at the next step too, where it is answered for.
void Core::expire_ceremonies(const Now& now) {
  const std::uint64_t since_ms = ceremonies_expired_ms_;
  if (now.wall_ms >= since_ms && now.wall_ms - since_ms < limits::minute_ms) return;
  (void)inbox_.tidy(time_s(now));  // what has expired is not shown meanwhile
  if (ceremonies_.tidy(now.wall_ms)) ceremonies_expired_ms_ = now.wall_ms;
}

}  // namespace quorate::node
