// Moving the oldest leaves to the archive, in the order that node/ledger/archive.h gives.

#include <algorithm>

#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "node/ledger/aging.h"
#include "node/ledger/rows.h"
#include "node/ledger/veils.h"

namespace quorate::ledger {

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
  QUORATE_TRY(const archive::Extent archived, archive_.extent());
  QUORATE_TRY(const Tree tree, ledger_.tree());
  const unsigned level = archived.segments > 0 ? archived.level : shape_.level;
  const std::uint64_t first = archived.leaves();
  const std::uint64_t end = first + (std::uint64_t{1} << level);
  if (end + shape_.newest_kept > tree.size) return false;
  if (to_move_.age_ms != after_ms) to_move_ = {first, first, after_ms};
  if (to_move_.old < end) {
    QUORATE_TRY(const bool is_more, advance(to_move_, first, tree.size, horizon_ms));
    return is_more || to_move_.old >= end;
  }
  if (is_shared() && rewriting_) return true;  // one claim at a time
  // Or the archive's disk is not mounted, and the segment would go to the folder under it.
  if (archived.segments > 0) QUORATE_CHECK(archive_.check_presence(archived.segments - 1));
  const archive::Folder& folder = archive_.folder();
  QUORATE_CHECK(folder.files->settle_folder(folder.path));
  QUORATE_CHECK(claim());
  QUORATE_TRY(const archive::Segment segment, archive_.segment(level, archived.segments));
  QUORATE_TRY(const std::uint64_t erased, texts_.mark(store::Texts::Mark::erased));
  QUORATE_TRY(auto leaves, archive::LeavesWriter::create(folder, segment));
  QUORATE_TRY(auto texts, archive::TextsWriter::create(folder, segment));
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
                        const record::Record& record) -> Result<bool> {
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
  const archive::Segment segment = moving_->segment;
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
  QUORATE_TRY(store::Query first, store_.database().query("SELECT min(number) FROM leaf"));
  QUORATE_TRY(const bool has_row, first.step());
  if (!has_row || first.is_null(0)) return std::numeric_limits<std::uint64_t>::max();
  return as_number(first.integer(0));
}

Result<bool> Aging::delete_moved_rows(std::uint64_t seen_by_all) {
  QUORATE_TRY(const archive::Extent archived, archive_.extent());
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
  const auto delete_range = [&](const char* sql, std::uint64_t first, std::uint64_t end) -> Status {
    QUORATE_TRY(store::Query query, store_.database().query(sql));
    return query.bind(1, as_row(first)).bind(2, as_row(end)).run();
  };
  QUORATE_CHECK(delete_range("DELETE FROM leaf WHERE number >= ?1 AND number < ?2", from, to));
  // The hash over the segment is the first of those that stay.
  QUORATE_CHECK(delete_range("DELETE FROM subtree WHERE number >= ?1 AND number < ?2",
                             subtrees_of(from),
                             std::min(subtrees_of(to), row_of(level, from >> level))));
  QUORATE_CHECK(texts_.erase(from, to));
  return transaction.commit();
}

}  // namespace quorate::ledger
