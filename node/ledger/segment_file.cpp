#include "node/ledger/segment_file.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "proto/encoding/sha256.h"
#include "proto/ledger/merkle_tree.h"
#include "proto/ledger/salted_hash.h"
#include "proto/statement/statement.h"

namespace quorate::ledger {
namespace {

constexpr std::size_t format_bytes = 16;
constexpr std::size_t entry_bytes = 48;
// A disk writes them in about the time of a commit.
constexpr std::uint64_t bytes_between_syncs = std::uint64_t{1} << 20;
// Far above what 256 requests can bring.
constexpr std::uint64_t largest_part = std::uint64_t{1} << 29;

ByteView format_of(SegmentContent holds) {
  return bytes_of(holds == SegmentContent::leaves ? "quorate leaves 1" : "quorate texts 1\n");
}

Unexpected<Error> misshapen() { return fail(Code::io, "it is cut short or was changed"); }

}  // namespace

std::string name_of(std::uint64_t segment, SegmentContent holds) {
  return std::to_string(segment) + (holds == SegmentContent::leaves ? ".leaves" : ".texts");
}

std::string unfinished_name_of(std::uint64_t segment, SegmentContent holds, std::uint64_t claim) {
  std::string name = name_of(segment, holds);
  if (claim > 0) name.append(".").append(std::to_string(claim));
  return name.append(unfinished);
}

Hash segment_checksum(const Segment& segment, std::size_t part, ByteView content) {
  encoding::Writer position;
  position.u64(part);
  return encoding::sha256({segment.root, position.bytes(), content});
}

Result<std::vector<Bytes>> items_of(ByteView block, std::size_t count) {
  std::vector<Bytes> items;
  items.reserve(count);
  encoding::Reader in(block);
  while (items.size() < count) {
    const Result<ByteView> item = in.blob(block.size(), "item");
    if (!item) return misshapen();
    items.emplace_back(item->begin(), item->end());
  }
  if (in.left() > 0) return misshapen();
  return items;
}

Result<PartReader> PartReader::open(const ArchiveFolder& folder, const Segment& segment,
                                    SegmentContent holds) {
  QUORATE_TRY(
      std::unique_ptr<sql::File> file,
      folder.files->open(folder.path / name_of(segment.number, holds), sql::Files::Access::read));
  return PartReader(std::move(file), holds, segment.parts(holds));
}

Result<std::vector<PartReader::Entry>> PartReader::entries(std::size_t first, std::size_t count) {
  QUORATE_INVARIANT(first + count <= parts_);
  Bytes table(count * entry_bytes);
  QUORATE_CHECK(file_->read_at(format_bytes + first * entry_bytes, table));
  encoding::Reader in(table);
  std::vector<Entry> all(count);
  for (Entry& entry : all) {
    QUORATE_TRY(entry.offset, in.u64("offset"));
    QUORATE_TRY(entry.size, in.u64("size"));
    QUORATE_TRY(entry.hash, in.array<32>("hash"));
  }
  return all;
}

Result<PartReader::Part> PartReader::read(std::size_t part) {
  QUORATE_TRY(const std::vector<Entry> single, entries(part, 1));
  const Entry& entry = single.front();
  if (entry.offset > file_->size() ||
      entry.size > std::min(file_->size() - entry.offset, largest_part)) {
    return misshapen();
  }
  Part found{entry.hash, Bytes(static_cast<std::size_t>(entry.size))};
  if (entry.size > 0) QUORATE_CHECK(file_->read_at(entry.offset, found.content));
  return found;
}

Result<std::vector<Hash>> PartReader::hashes() {
  QUORATE_TRY(const std::vector<Entry> all, entries(0, parts_));
  std::vector<Hash> found;
  found.reserve(all.size());
  for (const Entry& entry : all) found.push_back(entry.hash);
  return found;
}

Status PartReader::check_frame() {
  ByteArray<format_bytes> format;
  QUORATE_CHECK(file_->read_at(0, format));
  QUORATE_TRY(const std::vector<Entry> last, entries(parts_ - 1, 1));
  if (!std::ranges::equal(format, format_of(holds_)) ||
      last.front().offset + last.front().size != file_->size()) {
    return misshapen();
  }
  return Done{};
}

Result<PartWriter> PartWriter::create(const ArchiveFolder& folder, const Segment& segment,
                                      SegmentContent holds) {
  PartWriter writer;
  writer.files_ = folder.files;
  writer.name_ = folder.path / name_of(segment.number, holds);
  writer.written_ = folder.path / unfinished_name_of(segment.number, holds, folder.claim);
  if (QUORATE_PLANTED(segment_not_synced) && holds == SegmentContent::leaves)
    writer.written_ = writer.name_;
  // Never one that is there: a sync of it may have failed.
  folder.files->remove(writer.written_);
  QUORATE_CHECK(folder.files->create_private(writer.written_));
  QUORATE_TRY(writer.file_, folder.files->open(writer.written_, sql::Files::Access::write));
  if (writer.file_->size() > 0) return fail(Code::io, "can't remove " + writer.written_.string());
  append(writer.head_, format_of(holds));
  writer.parts_ = segment.parts(holds);
  writer.end_ = format_bytes + writer.parts_ * entry_bytes;
  return writer;
}

Status PartWriter::add(ByteView content, const Hash& hash) {
  QUORATE_INVARIANT(added_ < parts_);
  if (content.size() > largest_part)
    return fail(Code::io, name_.string() +
                              " would be too large for a segment file of the ledger's archive: a "
                              "part exceeds 512 MiB; this is a bug, please report it");
  if (!content.empty()) QUORATE_CHECK(file_->write_at(end_, content));
  encoding::Writer entry;
  append(head_, entry.u64(end_).u64(content.size()).raw(hash).bytes());
  ++added_;
  end_ += content.size();
  if (end_ - synced_ < bytes_between_syncs) return Done{};
  synced_ = end_;
  return file_->sync();
}

Status PartWriter::finish() {
  QUORATE_INVARIANT(added_ == parts_);
  QUORATE_CHECK(file_->write_at(0, head_));
  if (QUORATE_PLANTED(segment_not_synced) && written_ == name_) {
    return files_->settle_folder(name_.parent_path());
  }
  // Through the descriptor that wrote: one that is opened later need not hear of a failure.
  QUORATE_CHECK(file_->sync());
  file_.reset();
  return files_->name_durably(written_, name_);
}

void PartWriter::abandon() {
  file_.reset();
  files_->remove(written_);
}

Result<LeavesWriter> LeavesWriter::create(const ArchiveFolder& folder, const Segment& segment) {
  QUORATE_TRY(PartWriter parts, PartWriter::create(folder, segment, SegmentContent::leaves));
  return LeavesWriter(segment, std::move(parts));
}

Status LeavesWriter::add(ByteView leaf) {
  block_.blob(leaf);
  in_block_.push_back(leaf_hash(leaf));
  if (in_block_.size() < segment_.block_size()) return Done{};
  of_blocks_.push_back(ledger::tree_root(in_block_));
  in_block_.clear();
  return parts_.add(std::exchange(block_, {}).bytes(), of_blocks_.back());
}

Status LeavesWriter::finish() {
  if (ledger::tree_root(of_blocks_) == segment_.root) return parts_.finish();
  return fail(Code::ledger_rewritten,
              "this node's ledger was rewritten: the leaves " + std::to_string(segment_.first()) +
                  " to " + std::to_string(segment_.end() - 1) +
                  " do not have the hash that was stored when they were written");
}

Result<TextsWriter> TextsWriter::create(const ArchiveFolder& folder, const Segment& segment) {
  QUORATE_TRY(PartWriter parts, PartWriter::create(folder, segment, SegmentContent::texts));
  return TextsWriter(segment, std::move(parts));
}

Status TextsWriter::add_part(ByteView content) {
  return parts_.add(content, segment_checksum(segment_, parts_.added(), content));
}

Status TextsWriter::add(std::span<const store::Text> texts) {
  block_.blob(store::encode_texts(texts));
  for (const store::Text& text : texts) {
    has_texts_ = true;
    if (text.salt != Salt{}) continue;
    const Hash request_id = statement::request_id(text.text);
    indexes_[segment_.index_part_of(request_id) - segment_.blocks()]
        .u64(static_cast<std::uint64_t>(store::short_id(request_id)))
        .u32(added_);
  }
  ++added_;
  if (added_ % segment_.block_size() != 0) return Done{};
  return add_part(std::exchange(block_, {}).bytes());
}

Status TextsWriter::finish() {
  if (!has_texts_) {
    abandon();
    return Done{};
  }
  for (const encoding::Writer& index_part : indexes_) QUORATE_CHECK(add_part(index_part.bytes()));
  return parts_.finish();
}

}  // namespace quorate::ledger
