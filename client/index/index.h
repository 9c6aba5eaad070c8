// An on-disk search index over an auditor's copy of one node's ledger (a `LedgerCopy`), so that a
// search need not read every record. It maps search terms (client/revocation/search_terms.h) to
// record numbers, and record numbers to file offsets.
//
//   QUORATE_TRY(const Index index, Index::open(replica));
//   QUORATE_TRY(const Numbers numbers, index.find(query));
//   QUORATE_CHECK(index.read(numbers, on_record));
//
// The index is a chain of immutable files, each covering a range of records:
//
//   HOME/audit/index/NODE/FIRST    an `IndexFile` whose range begins at record FIRST
//
// Completeness: a lookup may return extra records but must never omit one, because revocation
// relies on it. Each file continues the Merkle tree of the previous file, and the last must end in
// the tree of the ledger copy. An index that opens therefore covers every record of this exact
// copy, whichever command pulled it. Checksums detect damage, but do not protect against someone
// who can read and write the home.
//
// Privacy: "texts" are the erasable personal data that records refer to by hash, stored in
// NODE.texts. The index contains no texts, and hashes its terms under a key derived from the start
// of that file. Once the file is deleted, nobody can test guessed names against the index, and the
// next command replaces the index. A record is linked only to texts that arrived with it or with
// other records indexed at the same time.
//
// Concurrency: files are replaced whole and readers keep them open, so commands need no lock. Small
// files are merged as new ones are written.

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

namespace quorate::index {

// The SipHash key for term hashes and checksums.
using IndexKey = ByteArray<16>;

// Reads a `T` in native byte order. The caller must ensure that it lies within `bytes`.
template <typename T>
T stored_at(ByteView bytes, std::size_t offset) {
  T value;
  std::memcpy(&value, bytes.subspan(offset, sizeof(T)).data(), sizeof(T));
  return value;
}

// One entry of the hash table. The top of index.cpp explains the fields for each kind of row.
struct IndexRow {
  std::uint32_t tag;  // low 4 bits: the kind of row; the other 28 select the bucket
  std::uint32_t number;
  std::uint64_t value;

  ByteView bytes() const;
};

// The header of an index file. It identifies the ledger copy and the range of records covered.
struct IndexHead {
  std::uint64_t begin = 0;       // number of the first record
  audit::Hash root_before = {};  // Merkle root of the records before `begin`
  std::uint64_t end = 0;
  std::array<audit::Hash, 32> subtrees = {};  // Merkle frontier of the records before `end`
  std::uint64_t leaves_end = 0;               // byte offset of record `end` in the leaves file
  std::uint64_t later_texts = 0;              // min offset of later records' texts
  std::uint64_t texts_size = 0;               // size of the texts file at the time of indexing
  audit::Hash texts_tail = {};                // hash of the last bytes before `texts_size`
  std::uint64_t rows = 0;

  friend bool operator==(const IndexHead&, const IndexHead&) = default;
};

// One file of an index: a hash table of rows that is written once. It consists of:
//
//   head ‖ checksum
//   u32 offset of each bucket, and of the end of the file
//   for each bucket: rows ‖ checksum
//
// A lookup verifies the checksum of the bucket that it reads, so damage is not mistaken for an
// absent row. Integers are in native byte order. On a machine with another byte order the checksums
// fail, and the index is rebuilt.
//
// Methods fail with `io`, or with `malformed` if the file is damaged or has a different key.
class IndexFile {
 public:
  using RowCallback = std::function<void(const IndexRow&)>;

  // Creates or replaces the file at `path`, and opens it.
  static Result<IndexFile> write(const home::Path& path, const IndexKey& key, IndexHead head,
                                 const std::vector<IndexRow>& rows);
  static Result<IndexFile> open(const home::Path& path, const IndexKey& key);

  const IndexHead& head() const { return head_; }
  // Passes every row in the bucket of `tag` to `on_row`, which must filter out other tags.
  Status read_bucket(std::uint32_t tag, const RowCallback& on_row) const;
  Status read_all(const RowCallback& on_row) const;

 private:
  IndexFile(home::FileReader file, const IndexKey& key) : file_(std::move(file)), key_(key) {}
  Status read_buckets(std::uint64_t first, std::uint64_t count, const RowCallback& on_row) const;

  home::FileReader file_;
  IndexKey key_;
  IndexHead head_;
  std::uint64_t head_checksum_ = 0;
};

using Numbers = std::vector<std::uint32_t>;  // record numbers, ascending

class Index {
 public:
  // Receives the number of records indexed so far. It is called after each file but the last, which
  // is about once a second.
  using Progress = std::function<void(std::uint64_t)>;
  using Take =
      std::function<void(std::uint64_t number, ledger::Record record, const audit::Texts& texts)>;

  // Opens the index, and first indexes any records that it lacks. `ledger_copy` must have been
  // pulled, and must outlive the index. Fails with `io`, with `malformed` if the ledger copy is
  // damaged, or with `too_large` if the copy has 2^32 or more records or a record has over 1,000
  // terms.
  static Result<Index> open(const audit::LedgerCopy& ledger_copy, const Progress& progress = {},
                            std::size_t rows_per_file = usual_rows_of_a_file);
  // Writes index files for the records from `begin` to the end of `ledger_copy` into a separate
  // folder, so that several threads can each index a part. Without `begin`, the part starts where
  // the existing index ends. Fails like `open()`.
  static Status write_part(const audit::LedgerCopy& ledger_copy,
                           const std::optional<audit::Mark>& begin, const audit::Path& folder);
  // Deletes the whole index, ignoring errors.
  static void remove(const audit::LedgerCopy& ledger_copy);
  // Deletes everything in the index's folder that is not part of this index. Another command may
  // still be writing an entry with a temporary name, so that is deleted only if it is an hour older
  // than the last index file. `open()` calls this whenever it has indexed new records.
  void remove_other_files() const;
  using LeafCallback = std::function<void(const audit::DecodedLeaf&)>;
  // Verifies the existing index files by recomputing their rows from the ledger copy. The caller
  // supplies the leaves, so that an audit reads the copy only once: `read_leaves` is called exactly
  // once, and must pass every leaf to its argument in order. Fails like `open()`, and with
  // `malformed` if the index differs from the records.
  static Status check(const audit::LedgerCopy& ledger_copy,
                      const std::function<void(const LeafCallback&)>& read_leaves);

  // Returns the records that match any term of `query`, and possibly others whose hashes collide.
  //
  // Fails with `io`, with `malformed` if the index is damaged, or with `too_large` if scanning the
  // whole copy would be faster. That happens if millions of records match, or if a node has
  // overfilled buckets so much that the budget for reading them is exhausted.
  Result<Numbers> find(const revocation::Query& query) const;
  // Passes each listed record to `on_record` with only the texts that it needs, and skips leaves
  // that do not decode. Fails like `find()`, and with `malformed` if a record has changed since it
  // was indexed.
  Status read(const Numbers& numbers, const Take& on_record) const;
  // Resets the budget for overfull buckets, so that all reads made so far can be repeated.
  void renew_allowance() const { crowded_rows_ = 0; }

 private:
  class Builder;
  static constexpr std::size_t usual_rows_of_a_file = 2'500'000;

  Index(const audit::LedgerCopy& ledger_copy, home::FileReader leaves)
      : ledger_copy_(&ledger_copy), leaves_(std::move(leaves)) {}
  // Opens the longest chain of existing files that matches the ledger copy. Writes nothing.
  static Result<Index> load(const audit::LedgerCopy& ledger_copy);
  // Hashes the index version and up to 4 KiB of the texts file that precede offset `end`.
  Result<audit::Hash> hash_texts_before(std::uint64_t end) const;
  // Indexes the records from `head.end` on. If the index has files, `head` must be the last one's.
  Status extend(IndexHead head, const audit::Path& folder, const Progress& progress,
                std::size_t rows_per_file);
  IndexHead last_head() const { return files_.empty() ? IndexHead() : files_.back().head(); }
  Status read_bucket(const IndexFile& file, std::uint32_t tag,
                     const IndexFile::RowCallback& on_row) const;
  // Reads a leaf, checks it against the indexed prefix of its hash, and adds its texts to `texts`.
  Result<Bytes> read_leaf(std::uint32_t number, audit::Texts& texts) const;

  const audit::LedgerCopy* ledger_copy_;
  home::FileReader leaves_;
  std::optional<home::FileReader> texts_;  // absent if there are no texts
  std::uint64_t texts_size_ = 0;
  IndexKey key_ = {};
  std::vector<IndexFile> files_;
  mutable std::uint64_t crowded_rows_ = 0;  // rows read in excess of the usual bucket size
};

}  // namespace quorate::index
