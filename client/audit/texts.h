// What stood behind the veils of records, where it was not erased: names, reasons, evidence. And the
// statements of certificates that were approved, by their request ids, and the profiles that allowed
// them, by their hashes, as far as nodes keep them.
//
// The texts of a replica stay on disk, and so does their index where it is large. Looking them up in
// the order of their records is the quickest. Memory holds those that were found since release():
//
//   QUORATE_TRY(Texts texts, Texts::open(replica, replica.room()));
//   for (each record) {
//     texts.find(...);
//     QUORATE_CHECK(texts.release());
//   }

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/audit/replica.h"
#include "client/home/append_file.h"
#include "platform/containers/scratch_file.h"

namespace quorate::audit {

class Texts {
 public:
  // Reads through the replica's file once. Fails with `io` and `malformed`; is_damaged() tells
  // whether that was the file's fault, or there was no room for the index.
  [[nodiscard]] static Result<Texts> open(const Replica& replica, const spill::Room& room);
  static bool is_damaged(const Replica& replica);
  // Only these texts, in memory, and no index.
  [[nodiscard]] static Result<Texts> pick(const Replica& replica, const std::set<Hash>& wanted);

  // After a later pull into the replica that was opened: takes its new texts into memory, which spares
  // making the index again. False if they are too many, or can't be read: then open it anew.
  [[nodiscard]] bool catch_up(const Replica& replica);

  // Before the records are read from their beginning again. Without it each look-up reads the disk.
  void rewind() { window_ = {}; }

  // These stay in memory.
  void add(const std::vector<Text>& texts);

  // What was veiled to this hash, or has it itself. Nothing where it was erased. It is valid until
  // release().
  const Bytes* find(const Hash& veil) const;

  // Frees what find() has read. Fails with `io` if it could not read one, and so took it for erased.
  [[nodiscard]] Status release();

 private:
  // The index has one row for each text, ascending: the beginning of its hash ‖ u64 offset.
  using Key = ByteArray<16>;
  static constexpr std::size_t row_size = sizeof(Key) + sizeof(std::uint64_t);
  static constexpr std::size_t rows_per_page = 128;

  // A stretch of the file, which moves only forward.
  struct Window {
    struct Place {
      Hash hash;
      std::size_t offset;  // in `bytes`
      std::size_t size;
    };
    Bytes bytes;
    std::vector<Place> places;  // ascending by hash
    std::uint64_t end = 0;      // of its last whole text, in the file
  };

  [[nodiscard]] Result<std::optional<std::uint64_t>> offset_of(const Hash& veil) const;
  [[nodiscard]] Status move_window(std::uint64_t offset) const;
  std::optional<Bytes> in_window(const Hash& veil) const;
  [[nodiscard]] Result<std::optional<Bytes>> read(const Hash& veil) const;

  std::map<Hash, Bytes> added_;
  std::optional<home::FileReader> file_;  // none without an index
  std::uint64_t size_ = 0;                // of the file's texts
  spill::ScratchFile index_{spill::Room{}};
  std::vector<Key> first_keys_;  // of each page of the index
  mutable Window window_;
  mutable std::map<Hash, Bytes> read_;
  mutable std::optional<Error> failure_;
};

// `alice`, or `erased`; printable ASCII whatever the node sent.
std::string name_behind(const Texts& texts, const Hash& veil);

}  // namespace quorate::audit
