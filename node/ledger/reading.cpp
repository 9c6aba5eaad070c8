// Reading the segments that are noted, and remembering which could not be read.

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "node/ledger/archive.h"
#include "proto/encoding/reader.h"
#include "proto/ledger/merkle.h"

namespace quorate::archive {
namespace {

constexpr std::uint64_t looks_between_retries = 64;
constexpr std::uint64_t files_of_a_retry = 64;
constexpr std::uint64_t files_named = 3;

Error changed() { return {Code::io, "it is not what was written"}; }

Result<std::vector<Hash>> hashes_in(const Folder& folder, const Segment& segment) {
  QUORATE_TRY(PartReader file, PartReader::open(folder, segment, Holds::leaves));
  return file.hashes();
}

Result<PartReader::Part> part_in(const Folder& folder, const Segment& segment, Holds holds,
                                 std::size_t part) {
  QUORATE_TRY(PartReader file, PartReader::open(folder, segment, holds));
  return file.read(part);
}

Status check_frame_of(const Folder& folder, const Segment& segment, Holds holds) {
  QUORATE_TRY(PartReader file, PartReader::open(folder, segment, holds));
  return file.check_frame();
}

}  // namespace

Unexpected<Error> Archive::bad(const Segment& segment, Holds holds, std::size_t part,
                               const Error& why) {
  QUORATE_REACHED("archive: a file is missing or damaged");
  const std::string name = name_of(segment.number, holds);
  // Clients are told of it, and the path is none of their business.
  const std::string path = (folder_.path / name).string() + ": ";
  const std::string reason = why.message.substr(why.message.starts_with(path) ? path.size() : 0);
  const std::string what = "archive/" + name + " is missing or damaged (" + reason + ")";
  bad_.insert_or_assign({segment.number, holds}, Bad{part, what});
  return fail(Code::io, what);
}

Status Archive::read_head(const Segment& segment) {
  if (head_is_of_ == segment.number) return Done{};
  Result<std::vector<Hash>> hashes = hashes_in(folder_, segment);
  if (!hashes) return bad(segment, Holds::leaves, 0, hashes.error());
  if (record::tree_root(*hashes) != segment.root) return bad(segment, Holds::leaves, 0, changed());
  head_ = *std::move(hashes);
  head_is_of_ = segment.number;
  return Done{};
}

Status Archive::read_leaves(std::uint64_t index) {
  if (leaves_.has(index)) return Done{};
  QUORATE_TRY(const Extent all, extent());
  QUORATE_TRY(const Segment segment, noted(index >> all.level));
  QUORATE_CHECK(read_head(segment));
  const std::size_t part = (index - segment.first()) >> segment.block_level();
  const auto read = part_in(folder_, segment, Holds::leaves, part);
  if (!read) return bad(segment, Holds::leaves, part, read.error());
  auto leaves = items_of(read->content, segment.block_size());
  if (!leaves) return bad(segment, Holds::leaves, part, leaves.error());
  Block block{index - index % segment.block_size(), *std::move(leaves), {}};
  block.hashes.reserve(block.items.size());
  for (const Bytes& leaf : block.items) block.hashes.push_back(record::leaf_hash(leaf));
  if (record::tree_root(block.hashes) != head_[part]) {
    return bad(segment, Holds::leaves, part, changed());
  }
  QUORATE_REACHED("archive: leaves read");
  leaves_ = std::move(block);
  return Done{};
}

Result<ByteView> Archive::leaf(std::uint64_t index) {
  QUORATE_CHECK(read_leaves(index));
  return ByteView(leaves_.items[index - leaves_.first]);
}

Result<Hash> Archive::subtree(unsigned level, std::uint64_t number) {
  QUORATE_TRY(const Extent all, extent());
  QUORATE_INVARIANT(level < all.level);
  const std::uint64_t first = number << level;
  QUORATE_TRY(const Segment segment, noted(first >> all.level));
  if (level < segment.block_level()) {
    QUORATE_CHECK(read_leaves(first));
    return record::tree_root(
        std::span(leaves_.hashes).subspan(first - leaves_.first, std::size_t{1} << level));
  }
  QUORATE_CHECK(read_head(segment));
  const std::size_t block = (first - segment.first()) >> segment.block_level();
  const std::size_t blocks = std::size_t{1} << (level - segment.block_level());
  return record::tree_root(std::span(head_).subspan(block, blocks));
}

Result<Bytes> Archive::part_of_texts(const Segment& segment, std::size_t part) {
  auto read = part_in(folder_, segment, Holds::texts, part);
  if (!read) return bad(segment, Holds::texts, part, read.error());
  if (read->hash != checksum(segment, part, read->content)) {
    return bad(segment, Holds::texts, part, changed());
  }
  return std::move(read->content);
}

Status Archive::read_texts(std::uint64_t index) {
  if (texts_.has(index)) return Done{};
  QUORATE_TRY(const Extent all, extent());
  QUORATE_TRY(const Segment segment, noted(index >> all.level));
  QUORATE_TRY(const std::uint64_t gone, erased(segment.number));
  Block block{index - index % segment.block_size(), std::vector<Bytes>(segment.block_size()), {}};
  if (gone < segment.size()) {
    const std::size_t part = (index - segment.first()) >> segment.block_level();
    QUORATE_TRY(const Bytes content, part_of_texts(segment, part));
    auto rows = items_of(content, segment.block_size());
    if (!rows) return bad(segment, Holds::texts, part, rows.error());
    block.items = *std::move(rows);
  }
  texts_ = std::move(block);
  return Done{};
}

Result<std::vector<store::Text>> Archive::texts(std::uint64_t index) {
  QUORATE_CHECK(read_texts(index));
  auto texts = store::decode_texts(texts_.items[index - texts_.first]);
  if (!texts) return wrong_text(index);
  return texts;
}

Unexpected<Error> Archive::wrong_text(std::uint64_t index) {
  const Segment segment{extent_.level, index >> extent_.level, {}};
  texts_ = {};
  return bad(segment, Holds::texts, (index - segment.first()) >> segment.block_level(),
             {Code::io, "a text of leaf " + std::to_string(index) + " is not what was veiled"});
}

Result<std::vector<std::uint64_t>> Archive::places_of(const Hash& request_id,
                                                      std::uint64_t number) {
  QUORATE_TRY(const Segment segment, noted(number));
  const std::size_t part = segment.part_of_places(request_id);
  QUORATE_TRY(const Bytes content, part_of_texts(segment, part));
  const auto wanted = static_cast<std::uint64_t>(store::short_id(request_id));
  std::vector<std::uint64_t> places;
  for (layout::Reader in(content); in.left() > 0;) {
    const auto id = in.u64("id");
    const auto place = in.u32("place");
    if (!id || !place || *place >= segment.size()) {
      return bad(segment, Holds::texts, part, changed());
    }
    if (*id == wanted) places.push_back(segment.first() + *place);
  }
  return places;
}

Status Archive::check_places(std::uint64_t number) {
  QUORATE_TRY(const Segment segment, noted(number));
  QUORATE_TRY(const std::uint64_t gone, erased(number));
  if (gone >= segment.size()) return Done{};
  for (std::size_t part = segment.blocks(); part < segment.parts(Holds::texts); ++part) {
    QUORATE_CHECK(part_of_texts(segment, part));
  }
  return Done{};
}

Status Archive::check_presence(const Segment& segment, Holds holds) {
  if (holds == Holds::texts) {
    QUORATE_TRY(const std::uint64_t gone, erased(segment.number));
    if (gone >= segment.size()) return Done{};
  }
  const Status framed = check_frame_of(folder_, segment, holds);
  if (!framed) return bad(segment, holds, 0, framed.error());
  return Done{};
}

Status Archive::check_presence(std::uint64_t number) {
  QUORATE_TRY(const Segment segment, noted(number));
  // Both, so that state() names both.
  const Status leaves = check_presence(segment, Holds::leaves);
  const Status texts = check_presence(segment, Holds::texts);
  return leaves ? texts : leaves;
}

void Archive::forget_read() {
  head_is_of_.reset();
  leaves_ = {};
  texts_ = {};
}

Status Archive::read_again(std::uint64_t number, Holds holds, std::size_t part) {
  QUORATE_TRY(const Segment segment, noted(number));
  QUORATE_CHECK(check_presence(segment, holds));
  forget_read();
  if (holds == Holds::leaves) return read_leaves(segment.first() + part * segment.block_size());
  QUORATE_TRY(const std::uint64_t gone, erased(number));
  if (gone < segment.size()) QUORATE_CHECK(part_of_texts(segment, part));
  return Done{};
}

void Archive::look() {
  const Result<Extent> all = extent();
  if (!all || all->segments == 0) return;
  if (next_look_ >= all->segments) next_look_ = 0;
  // Bad files are not read at every look. Those that are well again make room for the next.
  auto one = next_look_ % looks_between_retries == 0 ? bad_.begin() : bad_.end();
  for (std::uint64_t failed = 0, seen = 0;
       one != bad_.end() && failed < files_named && seen < files_of_a_retry; ++seen) {
    const auto [number, holds] = one->first;
    if (read_again(number, holds, one->second.part)) {
      one = bad_.erase(one);
    } else {
      ++failed;
      ++one;
    }
  }
  (void)check_presence(next_look_++);  // state() has what came of it
}

State Archive::state() {
  (void)extent();
  return last_state();
}

State Archive::last_state() const {
  State state{extent_.segments, extent_.leaves(), bad_.size(), {}};
  std::uint64_t named = 0;
  for (const auto& [file, trouble] : bad_) {
    if (named == files_named) {
      state.problem += "; and " + std::to_string(bad_.size() - named) + " more";
      break;
    }
    state.problem += (named++ > 0 ? "; " : "") + trouble.what;
  }
  return state;
}

}  // namespace quorate::archive
