#include "node/ledger/aging.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "node/ledger/erasure.h"
#include "node/ledger/merkle_proofs.h"

namespace quorate::ledger {
namespace {

using Mark = store::Texts::Mark;

constexpr std::uint64_t one_day_ms = store::Verdicts::retention_s * 1000;
// Rows of `veiled` lie anywhere: each costs a page.
constexpr std::uint64_t old_texts_of_slice = 64;
// An answer that pruning has left costs round trips of its own, while other replicas wait.
constexpr std::uint64_t erased_per_step = 256;

// A clock that is set back by a day may bring it to life again, and it must not be charged twice. A
// refusal waits too: the request may have been approved later, and needs what is kept of it.
bool may_come_again(const ledger::Record& record, std::uint64_t horizon_ms) {
  const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
  if (verdict == nullptr) return false;
  return horizon_ms < one_day_ms || verdict->not_after >= (horizon_ms - one_day_ms) / 1000;
}

// Others are written also while the clock is far behind, and say nothing of the records before
// them.
bool has_checked_time(const ledger::Record& record) {
  return std::holds_alternative<ledger::Verdict>(record.body) ||
         std::holds_alternative<Start>(record.body);
}

Result<bool> is_in_found(sql::Database& database, const store::Texts::Found& row) {
  return database.has_row("SELECT 1 FROM found WHERE run = ?1 AND id = ?2 AND leaf = ?3",
                          row.leaf / store::Texts::leaves_of_run, row.id, row.leaf);
}

}  // namespace

Aging::Aging(store::Store& store, Ledger& ledger, SegmentShape shape)
    : store_(store),
      ledger_(ledger),
      archive_(ledger.archive()),
      texts_(store.database()),
      shape_(shape) {
  QUORATE_INVARIANT(shape.level >= min_level && shape.level <= max_level &&
                    shape.newest_retained > 0);
}

Result<bool> Aging::advance(Frontier& frontier, std::uint64_t from, std::uint64_t to,
                            std::uint64_t horizon_ms) {
  if (frontier.old < from) frontier.old = frontier.next = from;
  if (frontier.old < frontier.next) {
    // It may have been the horizon that was behind, and not the clock ahead.
    QUORATE_TRY(const Leaf passed, ledger_.leaf(frontier.old));
    if (passed.record.time_ms <= horizon_ms + one_day_ms) frontier.next = frontier.old;
  }
  if (frontier.next >= to || horizon_ms <= frontier.age_ms) return false;
  const std::uint64_t end = std::min(to, frontier.next + leaves_of_slice);
  const auto visit_leaf = [&](std::uint64_t index, ByteView /*leaf*/,
                              const ledger::Record& record) -> Result<bool> {
    if (record.time_ms <= horizon_ms + one_day_ms) {
      const bool is_young = record.time_ms >= horizon_ms - frontier.age_ms;
      if (is_young || may_come_again(record, horizon_ms)) return false;
      if (frontier.old == index || has_checked_time(record)) frontier.old = index + 1;
    }
    frontier.next = index + 1;
    return true;
  };
  QUORATE_CHECK(ledger_.read(frontier.next, end, visit_leaf));
  return frontier.next == end && end < to;
}

void Aging::drop_files() {
  if (moving_) {
    moving_->leaves.abandon();
    moving_->texts.abandon();
    moving_.reset();
  }
  if (rewriting_) {
    rewriting_->texts.abandon();
    rewriting_.reset();
    rewritten_ms_.reset();
  }
  is_swept_ = false;
}

void Aging::drop_work() {
  drop_files();
  indexing_.reset();
  to_erase_ = {};
  to_move_ = {};
  leftovers_erased_at_.reset();
}

// Whoever has claimed the folder since may have erased texts that these files have, or have
// finished the same work, or have left files of its own.
Status Aging::follow_claim() {
  if (!is_shared()) return Done{};
  Result<std::uint64_t> newest = archive_.newest_claim();
  if (!newest || *newest != claim_) drop_files();
  QUORATE_TRY(claim_, std::move(newest));
  return Done{};
}

// On a server, not while files are half written: they would be removed.
Status Aging::claim() {
  QUORATE_CHECK(archive_.claim());
  claim_ = archive_.folder().claim;
  return Done{};
}

Status Aging::sweep_once() {
  QUORATE_CHECK(follow_claim());
  if (is_swept_ || moving_ || rewriting_) return Done{};
  // A folder whose disk is not mounted looks clean.
  QUORATE_TRY(const ledger::Extent archived, archive_.extent());
  const bool is_there =
      archived.segments == 0 || archive_.check_presence(archived.segments - 1).has_value();
  QUORATE_CHECK(archive_.sweep());
  is_swept_ = is_there;
  return Done{};
}

// --- `found`

Result<bool> Aging::index_some() {
  QUORATE_TRY(const std::uint64_t first, texts_.mark(Mark::found));
  QUORATE_TRY(const Tree tree, ledger_.tree());
  if (first + store::Texts::leaves_of_run <= tree.size) {
    Result<bool> is_more = index_run(first);
    if (!is_more) indexing_.reset();
    return is_more;
  }
  QUORATE_TRY(const bool has_idle, texts_.has_idle_found());
  if (!has_idle) return false;
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(texts_.drop_idle_found(2 * leaves_of_slice));
  QUORATE_CHECK(transaction.commit());
  return true;
}

// All rows are read before any is written, so that they are written in the order of their keys.
Result<bool> Aging::index_run(std::uint64_t first) {
  // Another replica may have finished the run that this one began.
  if (!indexing_ || indexing_->first != first) indexing_ = Indexing{first, 0, 0, {}};
  Indexing& run = *indexing_;
  if (run.read < store::Texts::leaves_of_run) {
    const std::uint64_t from = first + run.read;
    run.read += 2 * leaves_of_slice;
    QUORATE_TRY(const auto rows, texts_.statements_in(from, first + run.read));
    run.rows.insert(run.rows.end(), rows.begin(), rows.end());
    if (run.read == store::Texts::leaves_of_run) std::sort(run.rows.begin(), run.rows.end());
    return true;
  }
  if (is_shared() && run.written > 0) {
    // A failover may have lost the last slices, and no replica's proof covers them.
    QUORATE_TRY(const bool is_present, is_in_found(store_.database(), run.rows[run.written - 1]));
    if (!is_present) run.written = 0;
  }
  const std::size_t rows =
      std::min<std::size_t>(run.rows.size() - run.written, 2 * leaves_of_slice);
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(texts_.put_found(std::span(run.rows).subspan(run.written, rows)));
  run.written += rows;
  if (run.written == run.rows.size()) {
    QUORATE_CHECK(texts_.set_mark(Mark::found, first + store::Texts::leaves_of_run));
    indexing_.reset();
  }
  QUORATE_CHECK(transaction.commit());
  return true;
}

// --- `keep_texts`

Result<bool> Aging::erase_some(std::uint64_t horizon_ms, std::uint64_t keep_ms) {
  QUORATE_CHECK(sweep_once());
  // With `keep_texts` off (0), the files must still lose what was erased while it was on.
  if (rewriting_ || keep_ms == 0) return erase_files(horizon_ms);
  QUORATE_TRY(const bool has_more_rows, erase_rows(horizon_ms, keep_ms));
  if (has_more_rows) return true;
  QUORATE_TRY(const bool has_more_leftovers, erase_leftovers());
  if (has_more_leftovers) return true;
  return erase_files(horizon_ms);
}

Result<bool> Aging::erase_rows(std::uint64_t horizon_ms, std::uint64_t keep_ms) {
  QUORATE_TRY(const std::uint64_t from, texts_.mark(Mark::erased));
  QUORATE_TRY(const std::uint64_t old_texts, texts_.mark(Mark::old_texts));
  QUORATE_TRY(const Tree tree, ledger_.tree());
  if (to_erase_.age_ms != keep_ms) to_erase_ = {from, from, keep_ms};
  bool is_more = true;
  if (to_erase_.old <= from) {
    QUORATE_TRY(is_more, advance(to_erase_, from, tree.size, horizon_ms));
  }
  const std::uint64_t max_leaves = is_shared() ? erased_per_step : leaves_of_slice;
  const std::uint64_t to =
      std::min(to_erase_.old, from + (from < old_texts ? old_texts_of_slice : max_leaves));
  if (to <= from) return is_more;
  QUORATE_REACHED("ledger: texts erased by their age");
  Erased erased;
  RowEraser rows(store_, erased);
  const auto erase_one = [&](std::uint64_t index, ByteView /*leaf*/,
                             const ledger::Record& record) -> Result<bool> {
    if (may_come_again(record, horizon_ms)) {
      // It is dated ahead, perhaps rightly. Its answer stays until it is pruned.
      const auto& verdict = std::get<ledger::Verdict>(record.body);
      QUORATE_CHECK(rows.erase_statement(verdict.request_id));
      return true;
    }
    QUORATE_CHECK(rows.erase_beside(index, record, index < old_texts));
    return true;
  };
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(ledger_.read(from, to, erase_one));
  QUORATE_CHECK(rows.finish());
  QUORATE_CHECK(texts_.erase(from, to));
  QUORATE_CHECK(texts_.set_mark(Mark::erased, to));
  QUORATE_CHECK(transaction.commit());
  return is_more || to < to_erase_.old;
}

// What no leaf that keeps its texts needs any more: shared texts, and the profiles in `veiled`.
Result<bool> Aging::erase_leftovers() {
  QUORATE_TRY(const std::uint64_t erased, texts_.mark(Mark::erased));
  if (leftovers_erased_at_ == erased) return false;
  QUORATE_TRY(const std::uint64_t old_texts, texts_.mark(Mark::old_texts));
  QUORATE_TRY(const bool has_old_text,
              erased < old_texts ? Result<bool>(false) : texts_.has_old_text());
  QUORATE_TRY(std::vector<store::Texts::InForce> over, texts_.shared());
  std::erase_if(over, [&](const auto& text) { return !text.until || *text.until > erased; });
  if (!has_old_text && over.empty()) {
    leftovers_erased_at_ = erased;
    return false;
  }
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  if (has_old_text) QUORATE_CHECK(texts_.erase_any_old_text(old_texts_of_slice));
  if (!over.empty()) QUORATE_CHECK(texts_.erase_shared(over.front().hash));
  QUORATE_CHECK(transaction.commit());
  return true;
}

// The files follow the mark. Nobody is shown what they still have before it, and it does not matter
// how far the mark had come when a file was written.
Result<bool> Aging::erase_files(std::uint64_t horizon_ms) {
  if (rewriting_) {
    const Status written = rewrite_slice();
    if (written) return true;
    if (rewriting_) rewriting_->texts.abandon();
    rewriting_.reset();
    rewritten_ms_.reset();
    return Unexpected(written.error());
  }
  QUORATE_TRY(const std::uint64_t mark, texts_.mark(Mark::erased));
  QUORATE_TRY(const ledger::Extent archived, archive_.extent());
  if (is_shared() && archived.segments > 0) QUORATE_CHECK(find_first_with_texts());
  for (std::uint64_t seen = 0; seen < leaves_of_slice; ++seen, ++first_with_texts_) {
    if (first_with_texts_ >= archived.segments) return false;
    QUORATE_TRY(const Segment segment, archive_.segment(archived.level, first_with_texts_));
    QUORATE_TRY(const std::uint64_t erased, archive_.erased(segment.number));
    if (erased >= segment.size()) continue;
    if (mark <= segment.first() + erased) return false;
    const bool is_all_old = mark >= segment.end();
    if (!is_all_old && rewritten_ms_ && horizon_ms < *rewritten_ms_ + one_day_ms) return false;
    if (is_shared() && moving_) return true;  // one claim at a time
    if (is_all_old) {
      QUORATE_CHECK(remove_texts(segment));
      return true;
    }
    QUORATE_CHECK(claim());
    QUORATE_TRY(auto writer, ledger::TextsWriter::create(archive_.folder(), segment));
    rewriting_.emplace(Rewriting{segment, std::move(writer), mark - segment.first()});
    rewritten_ms_ = horizon_ms;
    break;
  }
  return true;
}

// Without a round trip for each segment. It looks at the one before, too: a failover may have lost
// the newest erasures.
Status Aging::find_first_with_texts() {
  const std::uint64_t from = first_with_texts_ > 0 ? first_with_texts_ - 1 : 0;
  QUORATE_TRY(first_with_texts_, archive_.next_with_texts(from));
  if (from > 0 && first_with_texts_ <= from) {
    QUORATE_TRY(first_with_texts_, archive_.next_with_texts(0));
  }
  return Done{};
}

Status Aging::remove_texts(const Segment& segment) {
  // Else the file would count as removed while its disk is away. After a failover it may be gone
  // already, and the leaves alone show that the disk is there.
  QUORATE_CHECK(is_shared() ? archive_.check_presence(segment, SegmentContent::leaves)
                            : archive_.check_presence(segment.number));
  QUORATE_CHECK(claim());
  return note_erased(segment, segment.size());
}

Status Aging::rewrite_slice() {
  Rewriting& work = *rewriting_;
  const Segment segment = work.segment;
  for (const std::uint64_t end = std::min(work.done + leaves_of_slice, segment.size());
       work.done < end; ++work.done) {
    std::vector<store::Text> texts;
    if (work.done >= work.erased) {
      QUORATE_TRY(texts, archive_.texts(segment.first() + work.done));
    }
    QUORATE_CHECK(work.texts.add(texts));
  }
  if (work.done < segment.size()) return Done{};
  QUORATE_REACHED("archive: texts written anew");
  archive_.forget_read();
  QUORATE_CHECK(work.texts.finish());
  const std::uint64_t erased = work.texts.has_texts() ? work.erased : segment.size();
  rewriting_.reset();
  return note_erased(segment, erased);
}

Status Aging::note_erased(const Segment& segment, std::uint64_t leaves) {
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(archive_.set_erased(segment.number, leaves));
  QUORATE_CHECK(transaction.commit());
  if (leaves < segment.size()) return Done{};
  Status removed = archive_.remove_texts(segment.number);
  if (!removed) is_swept_ = false;
  return removed;
}

// Moving the oldest leaves to the archive, in the order that node/ledger/archive.h gives.

Result<bool> Aging::archive_some(std::uint64_t horizon_ms, std::uint64_t after_ms,
                                 std::uint64_t seen_by_all) {
  QUORATE_CHECK(sweep_once());
  if (moving_) {
    const Status moved = moving_->done < moving_->segment.size() ? move_slice() : finish_segment();
    if (moved) return true;
    // Files that have their names stay: a note whose commit failed may yet be found after a crash.
    if (moving_) {
      moving_->leaves.abandon();
      moving_->texts.abandon();
    }
    moving_.reset();
    return Unexpected(moved.error());
  }
  QUORATE_TRY(const bool has_deleted, delete_moved_rows(seen_by_all));
  if (has_deleted) return true;
  if (after_ms == 0) return false;
  return begin_segment(horizon_ms, after_ms);
}

Result<bool> Aging::begin_segment(std::uint64_t horizon_ms, std::uint64_t after_ms) {
  QUORATE_TRY(const ledger::Extent archived, archive_.extent());
  QUORATE_TRY(const Tree tree, ledger_.tree());
  const unsigned level = archived.segments > 0 ? archived.level : shape_.level;
  const std::uint64_t first = archived.leaves();
  const std::uint64_t end = first + (std::uint64_t{1} << level);
  if (end + shape_.newest_retained > tree.size) return false;
  if (to_move_.age_ms != after_ms) to_move_ = {first, first, after_ms};
  if (to_move_.old < end) {
    QUORATE_TRY(const bool is_more, advance(to_move_, first, tree.size, horizon_ms));
    return is_more || to_move_.old >= end;
  }
  if (is_shared() && rewriting_) return true;  // one claim at a time
  // Or the archive's disk is not mounted, and the segment would go to the folder under it.
  if (archived.segments > 0) QUORATE_CHECK(archive_.check_presence(archived.segments - 1));
  const ArchiveFolder& folder = archive_.folder();
  QUORATE_CHECK(folder.files->settle_folder(folder.path));
  QUORATE_CHECK(claim());
  QUORATE_TRY(const Segment segment, archive_.segment(level, archived.segments));
  QUORATE_TRY(const std::uint64_t erased, texts_.mark(store::Texts::Mark::erased));
  QUORATE_TRY(auto leaves, ledger::LeavesWriter::create(folder, segment));
  QUORATE_TRY(auto texts, ledger::TextsWriter::create(folder, segment));
  moving_.emplace(
      Moving{segment, std::move(leaves), std::move(texts), std::clamp(erased, first, end) - first});
  return true;
}

Status Aging::move_slice() {
  Moving& work = *moving_;
  const std::uint64_t from = work.segment.first() + work.done;
  const std::uint64_t to = std::min(from + leaves_of_slice, work.segment.end());
  QUORATE_TRY(store::Texts::Range rows, texts_.range(from));
  const auto copy = [&](std::uint64_t index, ByteView leaf,
                        const ledger::Record& record) -> Result<bool> {
    QUORATE_CHECK(work.leaves.add(leaf));
    QUORATE_TRY(const ByteView stored, rows.of(index));
    QUORATE_TRY(std::vector<store::Text> texts, store::decode_texts(stored));
    // No auditor could use one, and the file would count as damaged for ever.
    drop_strange_texts(record, texts);
    QUORATE_CHECK(work.texts.add(texts));
    return true;
  };
  QUORATE_CHECK(ledger_.read(from, to, copy));
  work.done = to - work.segment.first();
  return Done{};
}

Status Aging::finish_segment() {
  const Segment segment = moving_->segment;
  QUORATE_IF_PLANTED(rows_deleted_first,
                     QUORATE_CHECK(delete_rows(segment.level, segment.first(), segment.end())));
  QUORATE_CHECK(moving_->leaves.finish());
  QUORATE_CHECK(moving_->texts.finish());
  const std::uint64_t erased = moving_->texts.has_texts() ? moving_->erased : segment.size();
  moving_.reset();
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(archive_.note(segment, erased));
  QUORATE_CHECK(transaction.commit());
  QUORATE_REACHED("archive: segment noted");
  // An earlier attempt may have left a file of texts that are erased by now.
  if (erased == segment.size()) is_swept_ = false;
  return Done{};
}

Result<std::uint64_t> Aging::first_in_database() {
  return store_.database().value_or(std::numeric_limits<std::uint64_t>::max(),
                                    "SELECT min(number) FROM leaf");
}

Result<bool> Aging::delete_moved_rows(std::uint64_t seen_by_all) {
  QUORATE_TRY(const ledger::Extent archived, archive_.extent());
  if (archived.segments == 0) return false;
  QUORATE_TRY(const std::uint64_t from, first_in_database());
  if (from >= archived.leaves()) return false;
  const std::uint64_t number = from >> archived.level;
  if (number >= seen_by_all) return false;
  // Else they would be the last copy.
  QUORATE_CHECK(archive_.check_presence(number));
  const std::uint64_t to = std::min(from + leaves_of_slice, (number + 1) << archived.level);
  QUORATE_CHECK(delete_rows(archived.level, from, to));
  return true;
}

Status Aging::delete_rows(unsigned level, std::uint64_t from, std::uint64_t to) {
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  sql::Database& database = store_.database();
  QUORATE_CHECK(database.run("DELETE FROM leaf WHERE number >= ?1 AND number < ?2", from, to));
  // The hash over the segment is the first of those that stay.
  QUORATE_CHECK(database.run("DELETE FROM subtree WHERE number >= ?1 AND number < ?2",
                             subtrees_of(from),
                             std::min(subtrees_of(to), row_of(level, from >> level))));
  QUORATE_CHECK(texts_.erase(from, to));
  return transaction.commit();
}

}  // namespace quorate::ledger
