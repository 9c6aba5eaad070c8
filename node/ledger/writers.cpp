#include "node/ledger/writers.h"

#include "proto/ledger/merkle.h"
#include "proto/ledger/veil.h"
#include "proto/statement/statement.h"

namespace quorate::archive {

Result<LeavesWriter> LeavesWriter::create(const Folder& folder, const Segment& segment) {
  QUORATE_TRY(PartWriter parts, PartWriter::create(folder, segment, Holds::leaves));
  return LeavesWriter(segment, std::move(parts));
}

Status LeavesWriter::add(ByteView leaf) {
  block_.blob(leaf);
  in_block_.push_back(record::leaf_hash(leaf));
  if (in_block_.size() < segment_.block_size()) return Done{};
  of_blocks_.push_back(record::tree_root(in_block_));
  in_block_.clear();
  return parts_.add(std::exchange(block_, {}).bytes(), of_blocks_.back());
}

Status LeavesWriter::finish() {
  if (record::tree_root(of_blocks_) == segment_.root) return parts_.finish();
  return fail(Code::ledger_rewritten,
              "this node's ledger was rewritten: the leaves " + std::to_string(segment_.first()) +
                  " to " + std::to_string(segment_.end() - 1) +
                  " do not have the hash that was stored when they were written");
}

Result<TextsWriter> TextsWriter::create(const Folder& folder, const Segment& segment) {
  QUORATE_TRY(PartWriter parts, PartWriter::create(folder, segment, Holds::texts));
  return TextsWriter(segment, std::move(parts));
}

Status TextsWriter::add_part(ByteView content) {
  return parts_.add(content, checksum(segment_, parts_.added(), content));
}

Status TextsWriter::add(std::span<const store::Text> texts) {
  block_.blob(store::encode_texts(texts));
  for (const store::Text& text : texts) {
    has_texts_ = true;
    if (text.salt != record::Salt{}) continue;
    const Hash request_id = statement::request_id(text.text);
    places_[segment_.part_of_places(request_id) - segment_.blocks()]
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
  for (const layout::Writer& places : places_) QUORATE_CHECK(add_part(places.bytes()));
  return parts_.finish();
}

}  // namespace quorate::archive
