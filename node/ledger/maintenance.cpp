#include "node/ledger/maintenance.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "crypto/base/probe.h"

namespace quorate::node {
namespace {

constexpr std::uint64_t ms_of_minute = 60'000;
constexpr std::uint64_t ms_of_hour = 60 * ms_of_minute;
constexpr std::uint64_t ms_of_day = 24 * ms_of_hour;
// Each leaves up to four rows.
constexpr std::size_t calls_per_round = 200;
// On a server a round costs a turn and its commit, even where it finds nothing to do.
constexpr std::size_t calls_per_shared_round = 1000;
constexpr std::size_t rows_of_slice = 1000;
constexpr std::int64_t rest_ms = 1000;
constexpr std::uint64_t segments_of_round = 64;

}  // namespace

Status Maintenance::load(const Time& time, Confirmed vouched) {
  QUORATE_TRY(const auto stored, store::Horizon(store_.database()).time_ms());
  horizon_ms_ = stored.value_or(0);
  const bool may_lower = vouched == Confirmed::yes || QUORATE_PLANTED(horizon_forgotten);
  if (may_lower && horizon_ms_ > time.wall_ms) {
    QUORATE_REACHED("upkeep: horizon lowered");
    lowered_by_ms_ = horizon_ms_ - time.wall_ms;
    horizon_ms_ = time.wall_ms;
  }
  if (vouched == Confirmed::yes) horizon_ms_ = time.wall_ms;
  return Done{};
}

Status Maintenance::begin(const Time& time) {
  // Once more: the migration may have raised it.
  QUORATE_TRY(const auto stored, store::Horizon(store_.database()).time_ms());
  if (lowered_by_ms_ == 0) horizon_ms_ = std::max(horizon_ms_, stored.value_or(time.wall_ms));
  // The last run may have crashed between erasing and cutting the log.
  QUORATE_TRY(const std::uint64_t erased, store_.texts().mark(store::Texts::Mark::erased));
  has_erased_ = erased > 0;
  stored_ms_ = horizon_ms_;
  followed_at_ms_ = time.monotonic_ms;
  return keep();
}

Status Maintenance::keep() { return store::Horizon(store_.database()).put(horizon_ms_); }

std::optional<std::string> Maintenance::warning_of_lowering() const {
  if (lowered_by_ms_ <= 2 * ms_of_minute) return std::nullopt;
  return "--accept-clock has set the horizon back by " + std::to_string(lowered_by_ms_ / 1000) +
         " s: requests that were pruned may be decided and charged again";
}

// What a step gains on the monotonic clock is bounded: the clock may have been wrong for only the
// last moment of a long one.
void Maintenance::follow(const Time& time) {
  const auto passed_ms = static_cast<std::uint64_t>(
      std::max<std::int64_t>(time.monotonic_ms - followed_at_ms_.value_or(time.monotonic_ms), 0));
  followed_at_ms_ = time.monotonic_ms;
  const std::uint64_t furthest_ms = horizon_ms_ + passed_ms + std::min(passed_ms, ms_of_hour);
  // A replica whose clock was ahead wrote nothing meanwhile. What it gained must not reach the
  // others.
  horizon_ms_ = std::clamp(time.wall_ms, is_shared() ? stored_ms_ : horizon_ms_, furthest_ms);
}

// The stored horizon covers all that this database has lost by pruning, so it is safe to follow it
// down.
Status Maintenance::read_again() {
  QUORATE_TRY(const auto stored, store::Horizon(store_.database()).time_ms());
  if (!stored) return Done{};
  const bool was_set_back = *stored < stored_ms_;
  if (was_set_back) aging_.drop_work();
  if (was_set_back || *stored > horizon_ms_) {
    horizon_ms_ = *stored;
    followed_at_ms_.reset();
  }
  stored_ms_ = *stored;
  return Done{};
}

void Maintenance::count_calls(std::size_t calls) {
  calls_ += calls;
  recent_batch_ = std::max(calls, recent_batch_ * 7 / 8);
}

void Maintenance::mark_due(const Time& time) {
  const bool were_many_asks = calls_ >= (is_shared() ? calls_per_shared_round : calls_per_round);
  if (were_many_asks) calls_ = 0;
  for (ScheduledJob& scheduled : schedule_) {
    if (time.monotonic_ms - scheduled.done_at_ms >= scheduled.every_ms) scheduled.is_due = true;
    if (were_many_asks && scheduled.follows_calls && !scheduled.failure) scheduled.is_due = true;
  }
}

bool Maintenance::work(const Time& time, const Ages& ages) {
  follow(time);
  mark_due(time);
  sql::Database& database = store_.database();
  for (std::size_t tried = 0; tried < schedule_.size(); ++tried) {
    ScheduledJob& scheduled = schedule_[next_job_];
    next_job_ = (next_job_ + 1) % schedule_.size();
    if (!scheduled.is_due) continue;
    const std::uint64_t changes = database.total_changes();
    run_slice(scheduled, time, ages);
    // On a server every commit changes a row, and each call costs a turn at the lock.
    const bool has_written = !is_shared() && database.total_changes() != changes;
    if (scheduled.is_due || scheduled.failure || has_written) break;
  }
  return std::ranges::any_of(schedule_, &ScheduledJob::is_due);
}

bool Maintenance::is_due(const Time& time) {
  follow(time);
  mark_due(time);
  return time.monotonic_ms >= rests_until_ms_ &&
         std::ranges::any_of(schedule_, &ScheduledJob::is_due);
}

// The keeper's jobs stay due, so this is called every second, and a new keeper begins at once.
void Maintenance::watch(const Time& time) {
  mark_due(time);
  for (ScheduledJob& scheduled : schedule_) {
    if (scheduled.job == Job::measuring || scheduled.job == Job::looking) {
      if (scheduled.is_due) run_slice(scheduled, time, {});
    } else {
      scheduled.is_due = true;
      scheduled.failure.reset();
    }
  }
  (void)complain_if_unseen();  // faults() has a missing file, and the turn a failed commit
}

void Maintenance::stand_by(const Time& time) {
  follow(time);
  aging_.drop_work();
  waiting_.reset();
  rests_until_ms_ = time.monotonic_ms + rest_ms;
}

void Maintenance::run_slice(ScheduledJob& scheduled, const Time& time, const Ages& ages) {
  const Result<bool> is_more = run(scheduled.job, time, ages);
  scheduled.done_at_ms = time.monotonic_ms;
  scheduled.is_due = is_more.value_or(false);
  scheduled.failure.reset();
  if (is_more) return;
  QUORATE_REACHED("upkeep: a slice failed");
  const bool is_disk_failing = !store_.database().write_problem().empty();
  scheduled.failure = is_disk_failing ? std::string() : is_more.error().message;
}

Result<bool> Maintenance::run(Job job, const Time& time, const Ages& ages) {
  switch (job) {
    case Job::pruning: return prune(time);
    case Job::indexing: return aging_.index_some();
    case Job::erasing: return erase(ages);
    case Job::archiving: return archive_some(time, ages);
    case Job::looking: return check_archive();
    case Job::measuring: return measure();
  }
  return false;
}

// A transaction that has written nothing commits without a sync.
Result<bool> Maintenance::prune(const Time& time) {
  const std::uint64_t by_ms = QUORATE_PLANTED(prunes_by_clock) ? time.wall_ms : horizon_ms_;
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  const std::uint64_t changes = store_.database().total_changes();
  // Asks that come one by one would notice a long slice. Large batches need one, to save syncs.
  const std::size_t rows =
      is_shared() ? rows_of_slice
                  : std::clamp<std::size_t>(48 * recent_batch_, 120, 3 * rows_of_slice);
  QUORATE_TRY(const bool is_more, store_.verdicts().prune(by_ms / 1000, rows));
  const bool has_pruned = store_.database().total_changes() != changes;
  if (has_pruned) QUORATE_REACHED("upkeep: rows pruned");
  const bool is_stored = has_pruned || horizon_ms_ - stored_ms_ >= ms_of_hour;
  if (is_stored) QUORATE_CHECK(keep());
  QUORATE_CHECK(transaction.commit());
  if (is_stored) stored_ms_ = horizon_ms_;
  return is_more;
}

Result<bool> Maintenance::erase(const Ages& ages) {
  const std::uint64_t changes = store_.database().total_changes();
  Result<bool> is_more = aging_.erase_some(stored_ms_, ages.keep_texts_s * 1000);
  if (store_.database().total_changes() != changes) has_erased_ = true;
  return is_more;
}

Result<bool> Maintenance::archive_some(const Time& time, const Ages& ages) {
  const std::uint64_t after_ms = ages.archive_after_s * 1000;
  if (!is_shared()) return aging_.archive_some(stored_ms_, after_ms);
  if (const Status status = hear_complaints(time); !status) {
    aging_.drop_work();  // or erasing would wait for a segment that does not go on
    return Unexpected(status.error());
  }
  return aging_.archive_some(stored_ms_, after_ms, seen_by_all_);
}

// If each replica had a folder of its own, the keeper's disk would have the only copy of those
// leaves.
Status Maintenance::hear_complaints(const Time& time) {
  QUORATE_TRY(const ledger::Extent archived, ledger_.archive().extent());
  if (archived.segments <= seen_by_all_) {
    seen_by_all_ = archived.segments;
    waiting_.reset();
    return Done{};
  }
  QUORATE_TRY(const std::uint64_t complaints, ledger_.archive().complaints());
  const Waiting from_now{archived.segments, complaints, time.monotonic_ms};
  if (!waiting_) waiting_ = from_now;
  if (waiting_->complaints != complaints) {
    waiting_ = from_now;
    return fail(Code::io,
                "another replica can't read the newest files of the archive, so their records stay "
                "in the database; all replicas must see the same folder");
  }
  if (time.monotonic_ms - waiting_->since_ms >= wait_for_complaints_ms) {
    seen_by_all_ = std::min(waiting_->segments, archived.segments);
    waiting_ = from_now;
  }
  return Done{};
}

Status Maintenance::complain_if_unseen() {
  ledger::Archive& files = ledger_.archive();
  QUORATE_TRY(const ledger::Extent archived, files.extent());
  if (archived.segments == 0) return Done{};
  QUORATE_TRY(const std::uint64_t first, aging_.first_in_database());
  if (first >= archived.leaves() || files.check_presence(archived.segments - 1)) return Done{};
  return files.complain();
}

// One segment a slice, since its files may be cold and their disk slow.
bool Maintenance::check_archive() {
  ledger_.archive().check_segments();
  if (++polls_ < std::min(ledger_.archive().state().segments, segments_of_round)) return true;
  polls_ = 0;
  return false;
}

Result<bool> Maintenance::measure() {
  // Erased texts stand in the file until the log is emptied, and in the log until it is cut off.
  if (has_erased_) QUORATE_CHECK(store_.database().empty_log(0));
  has_erased_ = false;
  QUORATE_TRY(database_bytes_, store_.database().size_bytes());
  return false;
}

Maintenance::Figures Maintenance::figures() {
  ledger::Archive& files = ledger_.archive();
  return {horizon_ms_, database_bytes_, is_shared() ? files.last_state() : files.state()};
}

std::vector<wire::HealthFault> Maintenance::faults(const Time& time, const Ages& ages) {
  std::vector<wire::HealthFault> out;
  if (const std::string problem = ledger_.archive().state().problem; !problem.empty()) {
    const char* const remedy =
        is_shared() ? "all replicas must see the same folder `archive`; if this one does, put the "
                      "files back from a backup"
                    : "put the files back from a backup";
    out.push_back(
        {wire::FaultCode::archive_damaged, "",
         "auditors and cosigners can't read all of its ledger (" + problem + "): " + remedy});
  }
  const auto failed = std::ranges::find_if(schedule_, [](const ScheduledJob& scheduled) {
    return scheduled.failure && !scheduled.failure->empty();
  });
  if (failed != schedule_.end()) {
    out.push_back({wire::FaultCode::upkeep_failed, "",
                   "it could not prune, erase or archive old records (" +
                       failed->failure.value_or("") +
                       "): check its disk and its folder `archive`; it tries again every minute"});
  }
  if (time.wall_ms > horizon_ms_ + 7 * ms_of_day) {
    out.push_back({wire::FaultCode::horizon_behind, "",
                   "it prunes, erases and archives " +
                       std::to_string((time.wall_ms - horizon_ms_) / ms_of_day) +
                       " days late, because it was stopped or its clock has jumped: it gains a day "
                       "each day, or, if its clock is right, start it once with `quorate-node run "
                       "DIR --accept-clock`"});
  }
  // Nobody copies a server's database after a failed sync.
  if (database_bytes_ > large_database_bytes && !is_shared()) {
    const std::string large = "its database has " +
                              std::to_string(database_bytes_ / 1'000'000'000) +
                              " GB, all of which it must copy after a failed sync: ";
    if (ages.archive_after_s == 0) {
      out.push_back({wire::FaultCode::database_large, "",
                     large + "set `archive_after = \"30d\"` in node.toml, and reload it"});
    } else if (ages.keep_texts_s == 0 && store_.texts().has_old_text().value_or(false)) {
      out.push_back(
          {wire::FaultCode::database_large, "",
           large + "the archive does not take the texts that an older release wrote; to "
                   "erase them as they grow old, set `keep_texts` in node.toml, and reload it"});
    }
  }
  return out;
}

}  // namespace quorate::node
