// Write the files of a segment a leaf at a time, with one block in memory. All fail with `io`, and are
// then good for nothing but abandon().

#pragma once

#include <span>
#include <vector>

#include "node/ledger/segment_file.h"
#include "node/store/texts.h"
#include "proto/encoding/writer.h"

namespace quorate::archive {

class LeavesWriter {
 public:
  [[nodiscard]] static Result<LeavesWriter> create(const Folder& folder, const Segment& segment);

  [[nodiscard]] Status add(ByteView leaf);
  // After all leaves. Fails with `ledger_rewritten` unless they have the segment's root.
  [[nodiscard]] Status finish();
  void abandon() { parts_.abandon(); }

 private:
  LeavesWriter(const Segment& segment, PartWriter parts)
      : segment_(segment), parts_(std::move(parts)) {}

  Segment segment_;
  PartWriter parts_;
  layout::Writer block_;
  std::vector<Hash> in_block_;
  std::vector<Hash> of_blocks_;
};

class TextsWriter {
 public:
  [[nodiscard]] static Result<TextsWriter> create(const Folder& folder, const Segment& segment);

  // For each leaf, also for one that has none.
  [[nodiscard]] Status add(std::span<const store::Text> texts);
  // After all leaves. Where none had a text, no file is made, and one that is there stays.
  [[nodiscard]] Status finish();
  bool has_texts() const { return has_texts_; }
  void abandon() { parts_.abandon(); }

 private:
  TextsWriter(const Segment& segment, PartWriter parts)
      : segment_(segment), parts_(std::move(parts)), places_(segment.blocks()) {}
  [[nodiscard]] Status add_part(ByteView content);

  Segment segment_;
  PartWriter parts_;
  layout::Writer block_;
  std::vector<layout::Writer> places_;
  std::uint32_t added_ = 0;
  bool has_texts_ = false;
};

}  // namespace quorate::archive
