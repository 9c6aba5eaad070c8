// What stood behind the salted hashes of records, where it was not erased: names, reasons,
// evidence. And the statements of certificates that were approved, by their request ids, and the
// profiles that allowed them, by their hashes, as far as nodes keep them.
//
// The texts of a replica stay on disk, and so does their index where it is large. Looking them up
// in the order of their records is the quickest. Memory holds those that were found since
// release():
//
//   QUORATE_TRY(Texts texts, Texts::open(ledger_copy, ledger_copy.room()));
//   for (each record) {
//     texts.find(...);
//     QUORATE_CHECK(texts.release());
//   }

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/audit/ledger_copy.h"
#include "client/home/files.h"
#include "platform/containers/external_sort.h"

namespace quorate::audit {

class Texts {
 public:
  // Reads through the replica's file once. Fails with `io` and `malformed`; is_damaged() tells
  // whether that was the file's fault, or there was no room for the index.
  static Result<Texts> open(const LedgerCopy& ledger_copy, const containers::Capacity& capacity);
  static bool is_damaged(const LedgerCopy& ledger_copy);
  // For whoever looks them up in the order of the file, from this offset on. It makes the index
  // only once a text is not among the next ones. The replica must outlive it.
  static Result<Texts> open_in_order(const LedgerCopy& ledger_copy, std::uint64_t offset);

  // These stay in memory.
  void add(const std::vector<Text>& texts);
  // The same of a stretch of the file. False if it ends within a text.
  bool add_stored(ByteView stretch);

  // The text that has this hash, salted or not. Nothing where it was erased. It is valid until
  // release().
  const Bytes* find(const Hash& salted_hash) const;
  const Bytes* operator()(const Hash& salted_hash) const { return find(salted_hash); }

  // Where the texts lie in the file that were found since release().
  struct ByteRange {
    std::uint64_t offset;
    std::uint64_t size;
  };
  std::vector<ByteRange> stretches_found() const;

  // Frees what find() has read. Fails with `io` if it could not read one, and so took it for
  // erased.
  Status release();

 private:
  // The index has one row for each text, ascending: the beginning of its hash ‖ u64 offset.
  using Key = ByteArray<16>;
  static constexpr std::size_t row_size = sizeof(Key) + sizeof(std::uint64_t);
  static constexpr std::size_t rows_per_page = 128;

  // A stretch of the file, which moves only forward.
  struct Window {
    struct Position {
      std::uint64_t prefix;  // of the hash, which is quicker to compare
      Hash hash;
      std::size_t offset;  // in `bytes`
      std::size_t size;
    };
    Bytes bytes;
    std::vector<Position> positions;  // ascending by prefix
    std::uint64_t begin = 0;
    std::uint64_t end = 0;  // of its last whole text, in the file
  };

  struct Found {
    Bytes text;
    std::uint64_t offset;  // of its entry
  };

  Status make_index(const containers::Capacity& capacity) const;
  Result<std::optional<std::uint64_t>> offset_of(const Hash& salted_hash) const;
  Status move_window(std::uint64_t offset) const;
  std::optional<Found> in_window(const Hash& salted_hash) const;
  Result<std::optional<Found>> read(const Hash& salted_hash) const;

  std::map<Hash, Bytes> added_;
  std::optional<home::FileReader> file_;           // none without texts
  std::uint64_t begin_ = 0;                        // in the file
  std::uint64_t size_ = 0;                         // of the file's texts
  mutable const LedgerCopy* unindexed_ = nullptr;  // until the index is made
  mutable containers::ScratchFile index_{containers::Capacity{}};
  mutable std::vector<Key> first_keys_;  // of each page of the index
  mutable Window window_;
  mutable std::map<Hash, Found> read_;
  mutable std::optional<Error> failure_;
};

// `alice`, or `erased`; printable ASCII whatever the node sent.
std::string name_behind(const Texts& texts, const Hash& salted_hash);

}  // namespace quorate::audit
