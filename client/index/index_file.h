// One file of a ledger's index: a hash table of rows that is written once.
//
//   head ‖ checksum ‖ u32 offset of each bucket, and of the end ‖ for each bucket: rows ‖ checksum
//
// A lookup reads one bucket and checks it, so damage can't pass for "there is no such row". Numbers are in
// this machine's byte order. On another, the checksums fail and the index is made anew.

#pragma once

#include <array>
#include <cstring>
#include <functional>
#include <vector>

#include "client/audit/frontier.h"
#include "client/home/append_file.h"

namespace quorate::audit {

using IndexKey = ByteArray<16>;
// SipHash.
std::uint64_t keyed_hash(const IndexKey& key, ByteView bytes);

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
  [[nodiscard]] static Result<IndexFile> write(const home::Path& path, const IndexKey& key,
                                               IndexHead head, const std::vector<IndexRow>& rows);
  [[nodiscard]] static Result<IndexFile> open(const home::Path& path, const IndexKey& key);

  const IndexHead& head() const { return head_; }
  // Gives all rows with this tag, among others.
  [[nodiscard]] Status read_bucket(std::uint32_t tag, const TakeRow& take) const;
  [[nodiscard]] Status read_all(const TakeRow& take) const;

 private:
  IndexFile(home::FileReader file, const IndexKey& key) : file_(std::move(file)), key_(key) {}
  [[nodiscard]] Status read_buckets(std::uint64_t first, std::uint64_t count,
                                    const TakeRow& take) const;

  home::FileReader file_;
  IndexKey key_;
  IndexHead head_;
  std::uint64_t head_checksum_ = 0;
};

}  // namespace quorate::audit
