// What becomes of leaves as they grow old, while the node runs: their statements are indexed, their
// texts are erased (`keep_texts`), and they move to the archive (`archive_after`).
//
// Each call does a few milliseconds of work, in transactions of its own, and says whether more is
// left. Call them between batches, outside of transactions. Where nothing is due they write
// nothing, and read a few rows. One that fails (`io`, `ledger_rewritten`) has lost nothing, and
// begins its piece of work again at the next call, which should not be soon.
//
// Age is counted by the horizon. A leaf is old once it and all before it are. One dated over a day
// beyond the horizon may be of a wrong clock: it is also old once a later start or verdict is.
//
// On a database that replicas share, call them with the server's lock held. Between two calls
// another process may do the same work, or erase(): each call sees whether what it has half done
// still holds.

#pragma once

#include <limits>
#include <optional>
#include <vector>

#include "node/ledger/ledger.h"
#include "node/ledger/segment_file.h"
#include "node/store/store.h"

namespace quorate::ledger {

// Tests and the simulator take smaller ones.
struct SegmentShape {
  unsigned level = 16;  // 2^level leaves, from 2 to 16. An archive keeps that of its first segment.
  std::uint64_t newest_retained = 2 * Ledger::checked_at_start;  // leaves that stay; at least 1
};

class Aging {
 public:
  // Both outlive it.
  Aging(store::Store& store, Ledger& ledger, SegmentShape shape = {});

  // Writes `found` for each full run of leaves. Always needed.
  Result<bool> index_some();
  // Erases what erase() does, of the leaves that are more than `keep_ms` old and whose requests
  // have been over for a day. A file of the archive of which only a part is old is written anew
  // once a day. Call it also where `keep_texts` is off (0): the files then lose what was erased
  // before.
  Result<bool> erase_some(std::uint64_t horizon_ms, std::uint64_t keep_ms);
  // Moves the segments whose leaves are more than `after_ms` old. Call it also where the archive is
  // off (0): it finishes what an earlier run has left. Only the first `seen_by_all` segments lose
  // their rows in the database.
  Result<bool> archive_some(std::uint64_t horizon_ms, std::uint64_t after_ms,
                            std::uint64_t seen_by_all = std::numeric_limits<std::uint64_t>::max());

  // The first leaf that has its row, archived or not. The largest number where none has.
  Result<std::uint64_t> first_in_database();

  // Drops what is half done, with its files, and which leaves were found to be old.
  void drop_work();

 private:
  static constexpr std::uint64_t leaves_of_slice = 1024;

  // Finds the first leaf that is not old, a slice at a time.
  struct Frontier {
    std::uint64_t old = 0;   // all before it are
    std::uint64_t next = 0;  // to look at; those between are dated ahead
    std::uint64_t age_ms = 0;
  };
  struct Indexing {
    std::uint64_t first = 0;
    std::uint64_t read = 0;  // leaves of the run
    std::size_t written = 0;
    std::vector<store::Texts::Found> rows;
  };
  struct Moving {
    Segment segment;
    ledger::LeavesWriter leaves;
    ledger::TextsWriter texts;
    std::uint64_t erased;    // of its first leaves, when it began
    std::uint64_t done = 0;  // leaves
  };
  struct Rewriting {
    Segment segment;
    ledger::TextsWriter texts;
    std::uint64_t erased;
    std::uint64_t done = 0;
  };

  // Within the leaves [from, to). Whether it stopped for the slice's sake alone.
  Result<bool> advance(Frontier& frontier, std::uint64_t from, std::uint64_t to,
                       std::uint64_t horizon_ms);
  bool is_shared() const { return store_.database().server() != nullptr; }
  void drop_files();
  Status follow_claim();
  Status claim();
  Status sweep_once();
  Result<bool> index_run(std::uint64_t first);

  Result<bool> erase_rows(std::uint64_t horizon_ms, std::uint64_t keep_ms);
  Result<bool> erase_leftovers();
  Result<bool> erase_files(std::uint64_t horizon_ms);
  Status find_first_with_texts();
  Status remove_texts(const Segment& segment);
  Status rewrite_slice();
  Status note_erased(const Segment& segment, std::uint64_t leaves);

  Result<bool> begin_segment(std::uint64_t horizon_ms, std::uint64_t after_ms);
  Status move_slice();
  Status finish_segment();
  Result<bool> delete_moved_rows(std::uint64_t seen_by_all);
  // Of some leaves of one segment.
  Status delete_rows(unsigned level, std::uint64_t from, std::uint64_t to);

  store::Store& store_;
  Ledger& ledger_;
  ledger::Archive& archive_;
  store::Texts texts_;
  SegmentShape shape_;
  std::uint64_t claim_ = 0;  // the newest on the archive's folder, when this last looked

  std::optional<Indexing> indexing_;

  Frontier to_erase_;
  std::optional<std::uint64_t> leftovers_erased_at_;  // the mark for which nothing is left
  std::uint64_t first_with_texts_ = 0;                // no segment before it has a file of texts
  std::optional<std::uint64_t> rewritten_ms_;
  std::optional<Rewriting> rewriting_;

  Frontier to_move_;
  bool is_swept_ = false;
  std::optional<Moving> moving_;
};

}  // namespace quorate::ledger
