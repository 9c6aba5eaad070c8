// Finds records in the copy of a ledger by their terms (client/revocation/search_terms.h).
//
//   HOME/audit/index/NODE/FIRST    an IndexFile for the records from FIRST on
//
//   QUORATE_TRY(const Index index, Index::open(replica));
//   QUORATE_TRY(const Numbers numbers, index.find(query));
//   QUORATE_CHECK(index.read(numbers, take));
//
// Each file goes on from the tree of the one before, and the last must end in the copy's own tree. So an
// index that opens has every record of this very copy, whoever pulled it. It holds no text, and its terms
// are hashed under a key that comes from the beginning of NODE.texts. Once that file is deleted, nobody
// can try names against the index, and the next command replaces it.
//
// A record has the texts that came with it, or with the other records that were indexed at that time.
// Files are replaced whole and stay open, so commands need no lock. Small ones are merged as they come.

#pragma once

#include <array>
#include <cstring>
#include <functional>
#include <vector>

#include "client/audit/erasable_texts.h"
#include "client/audit/ledger_check.h"
#include "client/audit/pull.h"
#include "client/home/files.h"
#include "client/revocation/search_terms.h"

namespace quorate::audit {

// One file of a ledger's index: a hash table of rows that is written once.
//
//   head ‖ checksum ‖ u32 offset of each bucket, and of the end ‖ for each bucket: rows ‖ checksum
//
// A lookup reads one bucket and checks it, so damage can't pass for "there is no such row". Numbers are in
// this machine's byte order. On another, the checksums fail and the index is made anew.

using IndexKey = ByteArray<16>;

template <typename T>
T stored_at(ByteView bytes, std::size_t offset) {
  T value;
  std::memcpy(&value, bytes.subspan(offset, sizeof(T)).data(), sizeof(T));
  return value;
}

struct IndexRow {
  std::uint32_t tag;  // all but its lowest four bits choose the bucket
  std::uint32_t number;
  std::uint64_t value;

  ByteView bytes() const;
};

// Which part of which copy a file is about.
struct IndexHead {
  std::uint64_t begin = 0;  // its first record
  Hash root_before = {};    // of the tree of the records before that
  std::uint64_t end = 0;
  std::array<Hash, 32> subtrees = {};  // of the tree up to the end
  std::uint64_t leaves_end = 0;        // in bytes
  std::uint64_t later_texts = 0;       // the texts of later records begin no earlier
  std::uint64_t texts_size = 0;        // when it was written
  Hash texts_tail = {};                // of the last bytes before that size
  std::uint64_t rows = 0;

  friend bool operator==(const IndexHead&, const IndexHead&) = default;
};

class IndexFile {
 public:
  using TakeRow = std::function<void(const IndexRow&)>;

  // All fail with `io`, and with `malformed` for a file that is damaged or has another key.
  static Result<IndexFile> write(const home::Path& path, const IndexKey& key, IndexHead head,
                                 const std::vector<IndexRow>& rows);
  static Result<IndexFile> open(const home::Path& path, const IndexKey& key);

  const IndexHead& head() const { return head_; }
  // Gives all rows with this tag, among others.
  Status read_bucket(std::uint32_t tag, const TakeRow& on_row) const;
  Status read_all(const TakeRow& on_row) const;

 private:
  IndexFile(home::FileReader file, const IndexKey& key) : file_(std::move(file)), key_(key) {}
  Status read_buckets(std::uint64_t first, std::uint64_t count, const TakeRow& on_row) const;

  home::FileReader file_;
  IndexKey key_;
  IndexHead head_;
  std::uint64_t head_checksum_ = 0;
};

using Numbers = std::vector<std::uint32_t>;  // of records, ascending

class Index {
 public:
  // Is called about once a second, with the number of records that are done.
  using Progress = std::function<void(std::uint64_t)>;
  using Take = std::function<void(std::uint64_t number, record::Record record, const Texts& texts)>;

  // Indexes what is missing, which may be everything. The replica must have been pulled, and must outlive
  // the index. Fails with `io`, with `malformed` if the copy is damaged, and `too_large` for one
  // with 2^32 records, or with a record that has over a thousand terms.
  static Result<Index> open(const Replica& replica, const Progress& progress = {},
                            std::size_t rows_per_file = usual_rows_of_a_file);
  // Writes the files for the records from `begin` to the replica's end into another folder, so that
  // several threads can each index a part. Without `begin`, the part starts where the index ends.
  // Fails as open() does.
  static Status write_part(const Replica& replica, const std::optional<Mark>& begin,
                           const Path& folder);
  static void remove(const Replica& replica);
  // Removes what else lies in the index's folder; what has a temporary name, only if it is an hour
  // older than the index. open() does this whenever it has indexed something.
  void remove_other_files() const;
  // Reads all that is indexed so far, and compares it with the copy. So that an audit reads the copy only
  // once, `read_leaves` does that: it is called exactly once, and gives every leaf to its argument.
  // Fails as find() does.
  using TakeLeaf = std::function<void(const DecodedLeaf&)>;
  static Status check(const Replica& replica,
                      const std::function<void(const TakeLeaf&)>& read_leaves);

  // Both fail with `io`, and with `malformed` if the index is damaged or a record is not as it was indexed.
  // `too_large` means that it is quicker to read the whole copy: millions match, or a node has crowded
  // some buckets so that the allowance is used up. It may find more than was asked for.
  Result<Numbers> find(const trust::Query& query) const;
  // Passes over leaves that hold no record. `texts` has those of that record alone.
  Status read(const Numbers& numbers, const Take& on_record) const;
  // Then all can be read once more that was read so far.
  void renew_allowance() const { crowded_rows_ = 0; }

 private:
  class Builder;
  static constexpr std::size_t usual_rows_of_a_file = 2'500'000;

  Index(const Replica& replica, home::FileReader leaves)
      : replica_(&replica), leaves_(std::move(leaves)) {}
  // The files that fit the copy.
  static Result<Index> load(const Replica& replica);
  Result<Hash> hash_texts_before(std::uint64_t end) const;
  // Indexes the records behind `head`, which is that of the last file if there is one.
  Status extend(IndexHead head, const Path& folder, const Progress& progress,
                std::size_t rows_per_file);
  IndexHead last_head() const { return files_.empty() ? IndexHead() : files_.back().head(); }
  Status read_bucket(const IndexFile& file, std::uint32_t tag,
                     const IndexFile::TakeRow& on_row) const;
  // Adds its texts.
  Result<Bytes> read_leaf(std::uint32_t number, Texts& texts) const;

  const Replica* replica_;
  home::FileReader leaves_;
  std::optional<home::FileReader> texts_;  // none if they were deleted
  std::uint64_t texts_size_ = 0;
  IndexKey key_ = {};
  std::vector<IndexFile> files_;
  mutable std::uint64_t crowded_rows_ = 0;  // that were read in buckets, beyond their usual size
};

}  // namespace quorate::audit
