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

#include "client/audit/texts.h"
#include "client/index/index_file.h"
#include "client/revocation/search_terms.h"

namespace quorate::audit {

using Numbers = std::vector<std::uint32_t>;  // of records, ascending

class Index {
 public:
  // Is called about once a second, with the number of records that are done.
  using Progress = std::function<void(std::uint64_t)>;
  using Take = std::function<void(std::uint64_t number, record::Record record, const Texts& texts)>;

  // Indexes what is missing, which may be everything. The replica must have been pulled, and must outlive
  // the index. Fails with `io`, with `malformed` if the copy is damaged, and `too_large` for one
  // with 2^32 records, or with a record that has over a thousand terms.
  [[nodiscard]] static Result<Index> open(const Replica& replica, const Progress& progress = {},
                                          std::size_t rows_of_a_file = 2'500'000);
  static void remove(const Replica& replica);
  // Reads all that is indexed so far, and compares it with the copy. Fails as find() does.
  [[nodiscard]] static Status check(const Replica& replica);

  // Both fail with `io`, and with `malformed` if the index is damaged or a record is not as it was indexed.
  // `too_large` means that it is quicker to read the whole copy: millions match, or a node has crowded
  // some buckets so that the allowance is used up. It may find more than was asked for.
  [[nodiscard]] Result<Numbers> find(const trust::Query& query) const;
  // Passes over leaves that hold no record. `texts` has those of that record alone.
  [[nodiscard]] Status read(const Numbers& numbers, const Take& take) const;
  // Then all can be read once more that was read so far.
  void renew_allowance() const { crowded_rows_ = 0; }

 private:
  class Builder;

  Index(const Replica& replica, home::FileReader leaves)
      : replica_(&replica), leaves_(std::move(leaves)) {}
  // The files that fit the copy.
  [[nodiscard]] static Result<Index> load(const Replica& replica);
  [[nodiscard]] Result<Hash> hash_texts_before(std::uint64_t end) const;
  // The records behind the last file.
  [[nodiscard]] Status extend(const Progress& progress, std::size_t rows_of_a_file);
  void remove_other_files() const;
  IndexHead last_head() const { return files_.empty() ? IndexHead() : files_.back().head(); }
  [[nodiscard]] Status read_bucket(const IndexFile& file, std::uint32_t tag,
                                   const IndexFile::TakeRow& take) const;
  // Adds its texts.
  [[nodiscard]] Result<Bytes> read_leaf(std::uint32_t number, Texts& texts) const;

  const Replica* replica_;
  home::FileReader leaves_;
  std::optional<home::FileReader> texts_;  // none if they were deleted
  std::uint64_t texts_size_ = 0;
  IndexKey key_ = {};
  std::vector<IndexFile> files_;
  mutable std::uint64_t crowded_rows_ = 0;  // that were read in buckets, beyond their usual size
};

}  // namespace quorate::audit
