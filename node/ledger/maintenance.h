// What a node does between batches, so that it can run for years: it prunes its working tables, and
// lets its ledger age (node/ledger/aging.h).
//
//   // the clock can now be held against the horizon
//   QUORATE_CHECK(maintenance.load(time, vouched));
//   // in the start's transaction, after the migration
//   QUORATE_CHECK(maintenance.begin(time));
//   while (maintenance.work(time, ages)) ...            // between batches, and every second
//   QUORATE_CHECK(maintenance.keep());                  // in the stop's transaction
//
// Age is counted by the horizon, never by the clock. The horizon follows the clock forward, at most
// twice as fast as the clock since boot runs. So a clock that is far ahead for less than a day
// moves it less than a day too far, and rows outlast their requests by a day. A node that was
// stopped for three weeks needs three weeks to catch up, and only keeps more rows meanwhile.
//
// The horizon is stored with the rows that it deletes, and else once an hour. A crash loses the
// rest, by which nothing was deleted.
//
// Of the replicas that share a database, one is the keeper and does this work, in its turns at the
// lock:
//
//   // in any turn, after another replica has committed
//   QUORATE_CHECK(maintenance.read_again());
//   // outside of a turn; if it is due, take one
//   if (!maintenance.is_due(time)) return;
//   is_keeper ? maintenance.work(time, ages) : maintenance.watch(time);
//   // after the turn, unless it worked and ended well
//   maintenance.stand_by(time);
//
// The files of up to 64 segments are checked every 10 seconds. Archiving waits while a file of the
// newest segment is missing, since its disk may not be mounted.

#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "node/ledger/aging.h"
#include "node/ledger/archive.h"
#include "node/store/store.h"
#include "proto/wire/health.h"

namespace quorate::node {

class Maintenance {
 public:
  struct Time {
    std::uint64_t wall_ms;
    std::int64_t monotonic_ms;  // with the time that the machine slept
  };
  // As in node.toml. 0: never.
  struct Ages {
    std::uint64_t keep_texts_s = 0;
    std::uint64_t archive_after_s = 0;
  };
  enum class Confirmed { no, yes };  // the operator's word that the clock is right
  struct Figures {
    std::uint64_t horizon_ms = 0;
    std::uint64_t database_bytes = 0;  // in use, up to a minute ago
    ledger::ArchiveState archive;
  };

  static constexpr std::uint64_t large_database_bytes = 10'000'000'000;
  // How long replicas have to find that they can't read a new segment, before its rows are deleted.
  static constexpr std::int64_t wait_for_complaints_ms = 30'000;

  // Both outlive it.
  Maintenance(store::Store& store, ledger::Ledger& ledger, ledger::SegmentShape shape)
      : store_(store), ledger_(ledger), aging_(store, ledger, shape) {}

  // Writes nothing. A clock that is vouched for sets the horizon, either way. All three fail with
  // `io`.
  Status load(const Time& time, Confirmed vouched);
  Status begin(const Time& time);
  Status keep();

  // Nothing has been deleted by a later time. 0: the node has never run.
  std::uint64_t horizon_ms() const { return horizon_ms_; }
  // For the operator, if load() lowered the horizon by more than clocks usually differ.
  std::optional<std::string> warning_of_lowering() const;

  // A busy node does not wait for the next minute, so that its work is spread evenly.
  void count_calls(std::size_t calls);
  // The asks of the largest recent batch. The figure fades with each smaller one.
  std::size_t recent_batch() const { return recent_batch_; }
  // One slice of a few milliseconds, if any is due; not within a transaction. True: more is due.
  // What fails is among the faults(), and is tried again a minute later.
  bool work(const Time& time, const Ages& ages);

  // --- on a database that replicas share

  // Takes up the stored horizon: a higher one, and one that another replica's start has set back.
  // Work that is half done goes on, since Aging sees by itself whether it was overtaken. Fails with
  // `io`.
  Status read_again();
  // Whether a turn is worth taking. Does not ask the database.
  bool is_due(const Time& time);
  // The work of a replica that is not the keeper: it measures, and looks at the archive. If it
  // can't read the newest segment it says so in the database, and the keeper leaves the rows there.
  void watch(const Time& time);
  // Drops what is half done; nothing is due for a second. Does not ask the database.
  void stand_by(const Time& time);

  // Does not ask a server.
  Figures figures();
  // Warnings, all of them: the node goes on signing.
  std::vector<wire::HealthFault> faults(const Time& time, const Ages& ages);

 private:
  enum class Job { pruning, indexing, erasing, archiving, looking, measuring };
  struct ScheduledJob {
    Job job;
    std::int64_t every_ms;
    bool follows_calls;
    bool is_due = true;
    std::int64_t done_at_ms = 0;
    std::optional<std::string>
        failure{};  // of its last slice; empty where the disk is known to fail
  };

  // Segments whose rows wait for the other replicas' complaints.
  struct Waiting {
    std::uint64_t segments;
    std::uint64_t complaints;  // their count when the wait began
    std::int64_t since_ms;
  };

  bool is_shared() const { return store_.database().server() != nullptr; }
  void follow(const Time& time);
  void mark_due(const Time& time);
  void run_slice(ScheduledJob& scheduled, const Time& time, const Ages& ages);
  Result<bool> run(Job job, const Time& time, const Ages& ages);
  Result<bool> prune(const Time& time);
  Result<bool> erase(const Ages& ages);
  Result<bool> archive_some(const Time& time, const Ages& ages);
  Status hear_complaints(const Time& time);
  Status complain_if_unseen();
  bool check_archive();
  Result<bool> measure();

  store::Store& store_;
  ledger::Ledger& ledger_;
  ledger::Aging aging_;

  std::uint64_t horizon_ms_ = 0;
  std::uint64_t stored_ms_ = 0;
  std::uint64_t lowered_by_ms_ = 0;
  std::optional<std::int64_t> followed_at_ms_ = 0;  // none: another replica has moved it since

  std::array<ScheduledJob, 6> schedule_{{{Job::measuring, 60'000, false},
                                         {Job::looking, 10'000, false},
                                         {Job::pruning, 60'000, true},
                                         {Job::indexing, 60'000, true},
                                         {Job::erasing, 60'000, true},
                                         {Job::archiving, 60'000, true}}};
  std::size_t next_job_ = 0;
  std::size_t recent_batch_ = 64;
  std::size_t calls_ = 0;    // since they last made jobs due
  std::uint64_t polls_ = 0;  // in the round that goes on
  bool has_erased_ = false;
  std::uint64_t database_bytes_ = 0;

  std::int64_t rests_until_ms_ = std::numeric_limits<std::int64_t>::min();
  std::optional<Waiting> waiting_;
  std::uint64_t seen_by_all_ = 0;  // segments
};

}  // namespace quorate::node
