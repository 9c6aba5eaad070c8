// The two files of a segment. Each is a table of parts, and the parts:
//
//   file    raw16 name of the format ‖ entry for each part ‖ the parts
//   entry   u64 offset ‖ u64 size ‖ raw32 hash
//
// A segment of 2^level leaves has blocks of 2^(level / 2): 256 blocks of 256, as a rule.
//
//   N.leaves   a part for each block: u32 length ‖ leaf, for each leaf. Its hash is the root of the
//              tree over them, so the table leads to the segment's root, which the database has.
//   N.texts    a part for each block: u32 length ‖ store::encode_texts(), for each leaf. Then as
//              many parts that say where statements are: u64 store::short_id() ‖ u32 place of the
//              leaf in the segment, for each request id whose first byte is this part's, modulo
//              their number. A part's hash is segment_checksum(), so that damage is not taken for
//              an erased text.

#pragma once

#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "node/store/erasable_texts.h"
#include "platform/sql/files.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"

namespace quorate::ledger {

using encoding::Hash;

inline constexpr unsigned min_level = 2;
inline constexpr unsigned max_level = 16;

enum class SegmentContent { leaves, texts };

struct Segment {
  unsigned level;
  std::uint64_t number;
  Hash root;

  std::uint64_t size() const { return std::uint64_t{1} << level; }
  std::uint64_t first() const { return number << level; }
  std::uint64_t end() const { return first() + size(); }
  unsigned block_level() const { return level / 2; }
  std::size_t block_size() const { return std::size_t{1} << block_level(); }
  std::size_t blocks() const { return std::size_t{1} << (level - block_level()); }
  std::size_t parts(SegmentContent holds) const {
    return holds == SegmentContent::leaves ? blocks() : 2 * blocks();
  }
  std::size_t index_part_of(const Hash& request_id) const {
    return blocks() + request_id[0] % blocks();
  }
};

struct ArchiveFolder {
  sql::Files* files;
  std::filesystem::path path;
  std::uint64_t claim = 0;  // this process's newest (archive.h); 0 where nobody shares the folder
};

// `7.leaves`. While it is written, a file has `unfinished` behind that: `7.leaves.part`, or
// `7.leaves.12.part` under claim 12.
std::string name_of(std::uint64_t segment, SegmentContent holds);
std::string unfinished_name_of(std::uint64_t segment, SegmentContent holds, std::uint64_t claim);
inline constexpr std::string_view unfinished = ".part";

// Of a part of N.texts. It binds the part to its place, and to the segment's leaves.
Hash segment_checksum(const Segment& segment, std::size_t part, ByteView content);

// The items of a block. Fails with `io` unless it has exactly so many.
Result<std::vector<Bytes>> items_of(ByteView block, std::size_t count);

// Believes nothing that the file says of sizes. Checks no hash. Fails with `io`.
class PartReader {
 public:
  static Result<PartReader> open(const ArchiveFolder& folder, const Segment& segment,
                                 SegmentContent holds);

  struct Part {
    Hash hash;
    Bytes content;
  };
  Result<Part> read(std::size_t part);
  Result<std::vector<Hash>> hashes();
  // That it is of this format, and ends where its last part does.
  Status check_frame();

 private:
  struct Entry {
    std::uint64_t offset;
    std::uint64_t size;
    Hash hash;
  };
  PartReader(std::unique_ptr<sql::File> file, SegmentContent holds, std::size_t parts)
      : file_(std::move(file)), holds_(holds), parts_(parts) {}
  Result<std::vector<Entry>> entries(std::size_t first, std::size_t count);

  std::unique_ptr<sql::File> file_;
  SegmentContent holds_;
  std::size_t parts_;
};

// Writes a file under another name, and syncs as it goes, so that no sync takes long. Fails with
// `io`, and is then good for nothing but abandon(): a new writer makes a new file.
class PartWriter {
 public:
  // The folder is there.
  static Result<PartWriter> create(const ArchiveFolder& folder, const Segment& segment,
                                   SegmentContent holds);

  Status add(ByteView content, const Hash& hash);
  std::size_t added() const { return added_; }
  // After all parts. The file is durable under its name, in the place of any that was there.
  Status finish();
  void abandon();

 private:
  PartWriter() = default;

  sql::Files* files_ = nullptr;
  std::filesystem::path name_;
  std::filesystem::path written_;
  std::unique_ptr<sql::File> file_;
  Bytes head_;
  std::size_t parts_ = 0;
  std::size_t added_ = 0;
  std::uint64_t end_ = 0;
  std::uint64_t synced_ = 0;
};

// Write the files of a segment a leaf at a time, with one block in memory. All fail with `io`, and
// are then good for nothing but abandon().

class LeavesWriter {
 public:
  static Result<LeavesWriter> create(const ArchiveFolder& folder, const Segment& segment);

  Status add(ByteView leaf);
  // After all leaves. Fails with `ledger_rewritten` unless they have the segment's root.
  Status finish();
  void abandon() { parts_.abandon(); }

 private:
  LeavesWriter(const Segment& segment, PartWriter parts)
      : segment_(segment), parts_(std::move(parts)) {}

  Segment segment_;
  PartWriter parts_;
  encoding::Writer block_;
  std::vector<Hash> in_block_;
  std::vector<Hash> of_blocks_;
};

class TextsWriter {
 public:
  static Result<TextsWriter> create(const ArchiveFolder& folder, const Segment& segment);

  // For each leaf, also for one that has none.
  Status add(std::span<const store::Text> texts);
  // After all leaves. Where none had a text, no file is made, and one that is there stays.
  Status finish();
  bool has_texts() const { return has_texts_; }
  void abandon() { parts_.abandon(); }

 private:
  TextsWriter(const Segment& segment, PartWriter parts)
      : segment_(segment), parts_(std::move(parts)), indexes_(segment.blocks()) {}
  Status add_part(ByteView content);

  Segment segment_;
  PartWriter parts_;
  encoding::Writer block_;
  std::vector<encoding::Writer> indexes_;
  std::uint32_t added_ = 0;
  bool has_texts_ = false;
};

}  // namespace quorate::ledger
