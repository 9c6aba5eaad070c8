// The oldest leaves of a ledger and their texts, in files beside the database: segment N holds the
// leaves [N << level, (N + 1) << level) in `archive/N.leaves`, and their texts in `archive/N.texts`
// (segment_file.h has the format). The table `segment` says which there are: always the first ones.
//
// The database keeps the hash over each segment. Every leaf that is read here is checked against
// it, and every text against its salted hash by the ledger. A file that is missing or damaged fails
// only those reads that need it, with `io`, and state() names it.
//
// A segment comes into being in this order, of which a crash may leave any beginning:
//   1. its files are written under other names, synced and renamed (segment_file.h)
//   2. note(), in a transaction: from its commit on, the files are what is read
//   3. its rows are deleted from the database
// Files that are not noted are removed by sweep().
//
// Replicas share the folder as they share the database. The server's lock does not guard files: a
// process that was frozen has lost the lock when it wakes, and still does the next thing that it
// meant to do. So nothing that it may mean to do is harmful later:
//   - Before it changes the folder, a process stores a new number, its claim, and removes all
//     unfinished files. Its own have that number in their names, so no name is used twice.
//   - It renames a file only if it still had the claim after it had made that file. So once another
//     has claimed the folder, there is nothing left for it to rename.
//   - It removes only what nobody will need again: unfinished files, and texts that are noted as
//     erased. Texts of the next segment are emptied instead, by renaming an empty file.

#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "node/ledger/segment_file.h"
#include "node/store/erasable_texts.h"
#include "platform/sql/database.h"

namespace quorate::ledger {

// The segments that are noted.
struct Extent {
  unsigned level = 0;  // 0 where there is none
  std::uint64_t segments = 0;

  std::uint64_t leaves() const { return segments << level; }
};

// For `status`.
struct ArchiveState {
  std::uint64_t segments = 0;
  std::uint64_t leaves = 0;
  std::uint64_t bad_files = 0;  // known to be missing or damaged
  std::string problem;          // a sentence that names the first few; empty: none is known
};

class Archive {
 public:
  // The hash that the database has over the leaves [number << level, (number + 1) << level).
  using RootOf = std::function<Result<Hash>(unsigned level, std::uint64_t number)>;

  // In the folder `archive` beside the database's file. `database` outlives the archive.
  Archive(sql::Database& database, RootOf root_of);

  // After another process has committed: nothing that was read of the table or the files is kept.
  void forget_stored();

  Result<Extent> extent();
  // Reads no file. As it was last known, where the database can't be read.
  ArchiveState state();
  // Does not ask the database either.
  ArchiveState last_state() const;
  // Sees whether the files of the next segment are there and have their size, and at every 64th
  // whether those that were bad are well again. So state() learns of a loss before any ask does.
  void check_segments();

  // --- reading; the leaves are below extent().leaves(). Views are valid until the next call.

  Result<ByteView> leaf(std::uint64_t index);
  // Over the leaves [number << level, (number + 1) << level), for a level below the segments'.
  Result<Hash> subtree(unsigned level, std::uint64_t number);
  // None where they were erased.
  Result<std::vector<store::Text>> texts(std::uint64_t index);
  // The leaves that may have this request's statement, in this segment.
  Result<std::vector<std::uint64_t>> indexes_of(const Hash& request_id, std::uint64_t segment);
  // For a text that is not what its salted hash covers.
  Unexpected<Error> wrong_text(std::uint64_t index);
  // Reads all that indexes_of() may read.
  Status check_indexes(std::uint64_t segment);
  // Whether both files are there and have their size.
  Status check_presence(std::uint64_t segment);
  Status check_presence(const Segment& segment, SegmentContent holds);

  // --- the table; writes are inside a transaction of the caller's

  // The next segment, whose files are durable.
  Status note(const Segment& segment, std::uint64_t erased);
  // How many of a segment's first leaves have no texts in its file. If all, there is no such file.
  Result<std::uint64_t> erased(std::uint64_t segment);
  Status set_erased(std::uint64_t segment, std::uint64_t leaves);
  // Those that have a file of texts, the newest first.
  Result<std::vector<std::uint64_t>> segments_with_texts();
  // The first of them from this one on; the number of segments where there is none.
  Result<std::uint64_t> next_with_texts(std::uint64_t from);

  // --- files

  // Any segment whose leaves the ledger has, noted or not.
  Result<Segment> segment(unsigned level, std::uint64_t number);
  const ArchiveFolder& folder() const { return folder_; }
  // After a file of texts was replaced.
  void forget_read();
  // For good, once set_erased() of all its leaves is committed.
  Status remove_texts(std::uint64_t segment);
  // Removes for good what a crash may leave: files of the next segment, of erased texts, and
  // unfinished ones. Not while one is being written. Files of still later segments are left alone:
  // they show that the database is an old copy.
  Status sweep();

  // --- a folder that replicas share; with the server's lock held, and outside of transactions

  // Before files are written or removed. It commits, and sweeps: also this process's unfinished
  // files. Without a server this and check_claim() do nothing.
  Status claim();
  // Fails with `io` unless the newest claim is this process's.
  Status check_claim();
  // Of any process. 0: there was none.
  Result<std::uint64_t> newest_claim();
  // A replica that can't read a new segment says so, and the one that would delete its rows
  // compares two readings of the count. complain() commits.
  Status complain();
  Result<std::uint64_t> complaints();

 private:
  struct Block {
    std::uint64_t first = 0;  // leaf
    std::vector<Bytes> items;
    std::vector<Hash> hashes;  // of leaves

    bool has(std::uint64_t index) const { return index >= first && index - first < items.size(); }
  };
  struct Bad {
    std::size_t part;
    std::string what;
  };
  // In a folder that replicas share.
  struct LeftOver {
    std::vector<std::string> names;        // to remove
    std::optional<std::uint64_t> unnoted;  // the next segment, if it has a file with texts
    std::uint64_t highest_claim = 0;       // in those names
  };

  Result<Segment> noted(std::uint64_t number);
  Status read_head(const Segment& segment);
  Status read_leaves(std::uint64_t index);
  Status read_texts(std::uint64_t index);
  Result<Bytes> part_of_texts(const Segment& segment, std::size_t part);
  Unexpected<Error> bad(const Segment& segment, SegmentContent holds, std::size_t part,
                        const Error& error);
  Status read_again(std::uint64_t number, SegmentContent holds, std::size_t part);
  Status remove_for_good(const std::vector<std::string>& names);
  Result<LeftOver> find_left_over();
  Status claim_and_sweep(const LeftOver& left_over);
  Status sweep_shared();
  Status empty_texts(std::uint64_t segment);

  sql::Database& database_;
  RootOf root_of_;
  ArchiveFolder folder_;
  Extent extent_;
  std::optional<std::uint64_t>
      extent_is_of_;  // the database's count of roll-backs when it was read

  // What was read last: a pull goes on where it was.
  std::optional<std::uint64_t> head_is_of_;  // segment
  std::vector<Hash> head_;                   // over each of its blocks
  Block leaves_;
  Block texts_;

  std::map<std::pair<std::uint64_t, SegmentContent>, Bad> bad_;
  std::uint64_t next_poll_ = 0;
};

}  // namespace quorate::ledger
