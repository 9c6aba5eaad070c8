#include "node/ledger/archive.h"

#include <algorithm>
#include <charconv>

#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "proto/encoding/layout.h"
#include "proto/ledger/merkle_tree.h"

namespace quorate::ledger {
namespace {

constexpr std::int64_t max_segments = std::int64_t{1} << 40;

Unexpected<Error> table_changed() {
  return fail(Code::ledger_rewritten,
              "this node's ledger was rewritten: its list of archived segments was changed; keep "
              "its database as evidence and replace the node, never restore it from a backup");
}

// Rows of `fact`, each a u64.
constexpr std::string_view fact_of_claim = "archive-claim";
constexpr std::string_view fact_of_complaints = "archive-complaints";

// A name with a higher number is none of ours, and must not make the count run over.
constexpr std::uint64_t max_claims = std::uint64_t{1} << 62;

Result<std::uint64_t> read_count(sql::Database& database, std::string_view fact) {
  QUORATE_TRY(const auto stored,
              database.value<ByteArray<8>>("SELECT value FROM fact WHERE name = ?1", fact));
  if (!stored) return std::uint64_t{0};
  return encoding::Reader(*stored).u64("count");
}

Status put_count(sql::Database& database, std::string_view fact, std::uint64_t count) {
  return database.run(
      "INSERT INTO fact (name, value) VALUES (?1, ?2) ON CONFLICT (name) DO UPDATE SET value = ?2",
      fact, encoding::Writer().u64(count).bytes());
}

Status commit_count(sql::Database& database, std::string_view fact, std::uint64_t count) {
  QUORATE_CHECK(database.begin());
  Status put = put_count(database, fact, count);
  if (put) return database.commit();
  database.roll_back();
  return put;
}

std::optional<std::uint64_t> number_at_front(std::string_view text) {
  std::uint64_t number = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) {
    return std::nullopt;
  }
  return number;
}

// None, unless that is an unfinished file of this segment. 0 for one from before the move to a
// server.
std::optional<std::uint64_t> claim_in(std::string_view name, std::uint64_t segment) {
  if (!name.ends_with(unfinished)) return std::nullopt;
  const std::string_view stem = name.substr(0, name.size() - unfinished.size());
  const std::uint64_t claim = number_at_front(stem.substr(stem.rfind('.') + 1)).value_or(0);
  const bool is_ours = name == unfinished_name_of(segment, SegmentContent::leaves, claim) ||
                       name == unfinished_name_of(segment, SegmentContent::texts, claim);
  if (!is_ours || claim >= max_claims) return std::nullopt;
  return claim;
}

constexpr std::uint64_t polls_between_retries = 64;
constexpr std::uint64_t files_of_a_retry = 64;
constexpr std::uint64_t files_named = 3;

Error changed() { return {Code::io, "it is not what was written"}; }

Result<std::vector<Hash>> hashes_in(const ArchiveFolder& folder, const Segment& segment) {
  QUORATE_TRY(PartReader file, PartReader::open(folder, segment, SegmentContent::leaves));
  return file.hashes();
}

Result<PartReader::Part> part_in(const ArchiveFolder& folder, const Segment& segment,
                                 SegmentContent holds, std::size_t part) {
  QUORATE_TRY(PartReader file, PartReader::open(folder, segment, holds));
  return file.read(part);
}

Status check_frame_of(const ArchiveFolder& folder, const Segment& segment, SegmentContent holds) {
  QUORATE_TRY(PartReader file, PartReader::open(folder, segment, holds));
  return file.check_frame();
}

}  // namespace

Archive::Archive(sql::Database& database, RootOf root_of)
    : database_(database),
      root_of_(std::move(root_of)),
      folder_{&database.files(), database.folder() / "archive"} {}

void Archive::forget_stored() {
  extent_is_of_.reset();
  forget_read();
}

Result<Extent> Archive::extent() {
  if (extent_is_of_ == database_.rolled_back()) return extent_;
  QUORATE_TRY(sql::Query query,
              database_.query("SELECT number, level FROM segment ORDER BY number DESC LIMIT 1"));
  QUORATE_TRY(const bool has_row, query.step());
  Extent found;
  if (has_row) {
    const std::int64_t last = query.integer(0);
    const std::int64_t level = query.integer(1);
    if (last < 0 || last >= max_segments || level < min_level || level > max_level) {
      return table_changed();
    }
    found = {static_cast<unsigned>(level), static_cast<std::uint64_t>(last) + 1};
  }
  // A failover may have taken segments back.
  bad_.erase(bad_.lower_bound({found.segments, SegmentContent::leaves}), bad_.end());
  extent_ = found;
  extent_is_of_ = database_.rolled_back();
  return extent_;
}

Result<Segment> Archive::segment(unsigned level, std::uint64_t number) {
  QUORATE_TRY(const Hash root, root_of_(level, number));
  return Segment{level, number, root};
}

Result<Segment> Archive::noted(std::uint64_t number) {
  QUORATE_TRY(const Extent all, extent());
  if (number >= all.segments) return table_changed();
  return segment(all.level, number);
}

Status Archive::note(const Segment& segment, std::uint64_t erased) {
  QUORATE_TRY(const Extent all, extent());
  if (segment.number != all.segments) return table_changed();
  extent_is_of_.reset();
  return database_.run("INSERT INTO segment (number, level, erased) VALUES (?1, ?2, ?3)",
                       segment.number, segment.level, erased);
}

Result<std::uint64_t> Archive::erased(std::uint64_t segment) {
  QUORATE_TRY(const auto count, database_.value<std::uint64_t>(
                                    "SELECT erased FROM segment WHERE number = ?1", segment));
  if (!count) return table_changed();
  return *count;
}

Status Archive::set_erased(std::uint64_t segment, std::uint64_t leaves) {
  forget_read();
  return database_.run("UPDATE segment SET erased = ?2 WHERE number = ?1", segment, leaves);
}

Result<std::vector<std::uint64_t>> Archive::segments_with_texts() {
  QUORATE_TRY(const Extent all, extent());
  return database_.all(sql::row_of<std::uint64_t>,
                       "SELECT number FROM segment WHERE erased < ?1 ORDER BY number DESC",
                       std::int64_t{1} << all.level);
}

Result<std::uint64_t> Archive::next_with_texts(std::uint64_t from) {
  QUORATE_TRY(const Extent all, extent());
  return database_.value_or(
      all.segments,
      "SELECT number FROM segment WHERE number >= ?1 AND erased < ?2 ORDER BY number LIMIT 1", from,
      std::int64_t{1} << all.level);
}

Status Archive::remove_for_good(const std::vector<std::string>& names) {
  if (names.empty()) return Done{};
  for (const std::string& name : names) {
    const std::filesystem::path file = folder_.path / name;
    folder_.files->remove(file);
    if (folder_.files->open(file, sql::Files::Access::read)) {
      return fail(Code::io, "can't remove " + file.string());
    }
  }
  return folder_.files->settle_folder(folder_.path);
}

Status Archive::remove_texts(std::uint64_t segment) {
  return remove_for_good({name_of(segment, SegmentContent::texts)});
}

Status Archive::sweep() {
  if (database_.server() != nullptr) return sweep_shared();
  const std::vector<std::string> names = folder_.files->names_in(folder_.path);
  if (names.empty()) return Done{};
  QUORATE_TRY(const Extent all, extent());
  QUORATE_TRY(const std::vector<std::uint64_t> with_texts, segments_with_texts());
  std::vector<std::string> left_over;
  for (const std::string& name : names) {
    std::uint64_t number = 0;
    const auto read = std::from_chars(name.data(), name.data() + name.size(), number);
    if (read.ec != std::errc() || number > all.segments) continue;
    for (const SegmentContent holds : {SegmentContent::leaves, SegmentContent::texts}) {
      const bool is_noted = holds == SegmentContent::leaves
                                ? number < all.segments
                                : std::ranges::binary_search(with_texts, number, std::greater());
      if (name == unfinished_name_of(number, holds, 0) ||
          (name == name_of(number, holds) && !is_noted)) {
        left_over.push_back(name);
      }
    }
  }
  std::ranges::sort(left_over);
  return remove_for_good(left_over);
}

// A folder that replicas share. archive.h has the rules.

Result<std::uint64_t> Archive::newest_claim() { return read_count(database_, fact_of_claim); }

Status Archive::check_claim() {
  if (database_.server() == nullptr) return Done{};
  QUORATE_TRY(const std::uint64_t newest, newest_claim());
  if (newest == folder_.claim) return Done{};
  return fail(Code::io,
              "another process has begun to write in the ledger's archive folder while this one "
              "was archiving; this one has stopped its attempt");
}

Result<std::uint64_t> Archive::complaints() { return read_count(database_, fact_of_complaints); }

Status Archive::complain() {
  QUORATE_TRY(const std::uint64_t before, complaints());
  return commit_count(database_, fact_of_complaints, before + 1);
}

Result<Archive::LeftOver> Archive::find_left_over() {
  LeftOver found;
  std::vector<std::string> names = folder_.files->names_in(folder_.path);
  if (names.empty()) return found;
  std::ranges::sort(names);
  QUORATE_TRY(const Extent all, extent());
  QUORATE_TRY(const std::vector<std::uint64_t> with_texts, segments_with_texts());
  for (const std::string& name : names) {
    const std::optional<std::uint64_t> number = number_at_front(name);
    if (!number) continue;
    if (const std::optional<std::uint64_t> its_claim = claim_in(name, *number)) {
      found.highest_claim = std::max(found.highest_claim, *its_claim);
      found.names.push_back(name);
    }
    if (*number > all.segments || name != name_of(*number, SegmentContent::texts)) continue;
    if (*number == all.segments) {
      const auto file = folder_.files->open(folder_.path / name, sql::Files::Access::read);
      if (!file || (*file)->size() > 0) found.unnoted = number;
    } else if (!std::ranges::binary_search(with_texts, *number, std::greater())) {
      found.names.push_back(name);
    }
  }
  return found;
}

// The commit shows that this process had the lock when it listed the folder. So none of those files
// is a later claim's.
Status Archive::claim_and_sweep(const LeftOver& left_over) {
  QUORATE_TRY(const std::uint64_t newest, newest_claim());
  // A failover may have lost claims whose files are there.
  const std::uint64_t next = std::max({newest, folder_.claim, left_over.highest_claim}) + 1;
  QUORATE_CHECK(commit_count(database_, fact_of_claim, next));
  folder_.claim = next;
  QUORATE_CHECK(remove_for_good(left_over.names));
  // Until those were removed, a process that woke could still rename one. So this looks again.
  QUORATE_TRY(const LeftOver rest,
              left_over.names.empty() ? Result<LeftOver>(left_over) : find_left_over());
  if (rest.unnoted) return empty_texts(*rest.unnoted);
  return Done{};
}

Status Archive::claim() {
  if (database_.server() == nullptr) return Done{};
  QUORATE_TRY(const LeftOver left_over, find_left_over());
  QUORATE_CHECK(claim_and_sweep(left_over));
  forget_read();
  return Done{};
}

Status Archive::sweep_shared() {
  QUORATE_TRY(const LeftOver left_over, find_left_over());
  if (left_over.names.empty() && !left_over.unnoted) return Done{};
  return claim_and_sweep(left_over);
}

Status Archive::empty_texts(std::uint64_t segment) {
  const std::filesystem::path empty =
      folder_.path / unfinished_name_of(segment, SegmentContent::texts, folder_.claim);
  QUORATE_CHECK(folder_.files->create_private(empty));
  Status done = check_claim();
  if (done)
    done =
        folder_.files->name_durably(empty, folder_.path / name_of(segment, SegmentContent::texts));
  if (!done) folder_.files->remove(empty);
  return done;
}

// Reading the segments that are noted, and remembering which could not be read.

Unexpected<Error> Archive::bad(const Segment& segment, SegmentContent holds, std::size_t part,
                               const Error& error) {
  QUORATE_REACHED("archive: a file is missing or damaged");
  const std::string name = name_of(segment.number, holds);
  // Clients are told of it, and the path is none of their business.
  const std::string path = (folder_.path / name).string() + ": ";
  const std::string reason =
      error.message.substr(error.message.starts_with(path) ? path.size() : 0);
  const std::string message = "archive/" + name + " is missing or damaged (" + reason + ")";
  bad_.insert_or_assign({segment.number, holds}, Bad{part, message});
  return fail(Code::io, message);
}

Status Archive::read_head(const Segment& segment) {
  if (head_is_of_ == segment.number) return Done{};
  Result<std::vector<Hash>> hashes = hashes_in(folder_, segment);
  if (!hashes) return bad(segment, SegmentContent::leaves, 0, hashes.error());
  if (ledger::tree_root(*hashes) != segment.root)
    return bad(segment, SegmentContent::leaves, 0, changed());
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
  const auto read = part_in(folder_, segment, SegmentContent::leaves, part);
  if (!read) return bad(segment, SegmentContent::leaves, part, read.error());
  auto leaves = items_of(read->content, segment.block_size());
  if (!leaves) return bad(segment, SegmentContent::leaves, part, leaves.error());
  Block block{index - index % segment.block_size(), *std::move(leaves), {}};
  block.hashes.reserve(block.items.size());
  for (const Bytes& leaf : block.items) block.hashes.push_back(leaf_hash(leaf));
  if (ledger::tree_root(block.hashes) != head_[part]) {
    return bad(segment, SegmentContent::leaves, part, changed());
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
    return ledger::tree_root(
        std::span(leaves_.hashes).subspan(first - leaves_.first, std::size_t{1} << level));
  }
  QUORATE_CHECK(read_head(segment));
  const std::size_t block = (first - segment.first()) >> segment.block_level();
  const std::size_t blocks = std::size_t{1} << (level - segment.block_level());
  return ledger::tree_root(std::span(head_).subspan(block, blocks));
}

Result<Bytes> Archive::part_of_texts(const Segment& segment, std::size_t part) {
  auto read = part_in(folder_, segment, SegmentContent::texts, part);
  if (!read) return bad(segment, SegmentContent::texts, part, read.error());
  if (read->hash != segment_checksum(segment, part, read->content)) {
    return bad(segment, SegmentContent::texts, part, changed());
  }
  return std::move(read->content);
}

Status Archive::read_texts(std::uint64_t index) {
  if (texts_.has(index)) return Done{};
  QUORATE_TRY(const Extent all, extent());
  QUORATE_TRY(const Segment segment, noted(index >> all.level));
  QUORATE_TRY(const std::uint64_t erased_count, erased(segment.number));
  Block block{index - index % segment.block_size(), std::vector<Bytes>(segment.block_size()), {}};
  if (erased_count < segment.size()) {
    const std::size_t part = (index - segment.first()) >> segment.block_level();
    QUORATE_TRY(const Bytes content, part_of_texts(segment, part));
    auto rows = items_of(content, segment.block_size());
    if (!rows) return bad(segment, SegmentContent::texts, part, rows.error());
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
  return bad(
      segment, SegmentContent::texts, (index - segment.first()) >> segment.block_level(),
      {Code::io, "a text of leaf " + std::to_string(index) + " does not match its salted hash"});
}

Result<std::vector<std::uint64_t>> Archive::indexes_of(const Hash& request_id,
                                                       std::uint64_t number) {
  QUORATE_TRY(const Segment segment, noted(number));
  const std::size_t part = segment.index_part_of(request_id);
  QUORATE_TRY(const Bytes content, part_of_texts(segment, part));
  const auto wanted = static_cast<std::uint64_t>(store::short_id(request_id));
  std::vector<std::uint64_t> indexes;
  for (encoding::Reader in(content); in.left() > 0;) {
    const auto id = in.u64("id");
    const auto position = in.u32("place");
    if (!id || !position || *position >= segment.size()) {
      return bad(segment, SegmentContent::texts, part, changed());
    }
    if (*id == wanted) indexes.push_back(segment.first() + *position);
  }
  return indexes;
}

Status Archive::check_indexes(std::uint64_t number) {
  QUORATE_TRY(const Segment segment, noted(number));
  QUORATE_TRY(const std::uint64_t erased_count, erased(number));
  if (erased_count >= segment.size()) return Done{};
  for (std::size_t part = segment.blocks(); part < segment.parts(SegmentContent::texts); ++part) {
    QUORATE_CHECK(part_of_texts(segment, part));
  }
  return Done{};
}

Status Archive::check_presence(const Segment& segment, SegmentContent holds) {
  if (holds == SegmentContent::texts) {
    QUORATE_TRY(const std::uint64_t erased_count, erased(segment.number));
    if (erased_count >= segment.size()) return Done{};
  }
  const Status framed = check_frame_of(folder_, segment, holds);
  if (!framed) return bad(segment, holds, 0, framed.error());
  return Done{};
}

Status Archive::check_presence(std::uint64_t number) {
  QUORATE_TRY(const Segment segment, noted(number));
  // Both, so that state() names both.
  const Status leaves = check_presence(segment, SegmentContent::leaves);
  const Status texts = check_presence(segment, SegmentContent::texts);
  return leaves ? texts : leaves;
}

void Archive::forget_read() {
  head_is_of_.reset();
  leaves_ = {};
  texts_ = {};
}

Status Archive::read_again(std::uint64_t number, SegmentContent holds, std::size_t part) {
  QUORATE_TRY(const Segment segment, noted(number));
  QUORATE_CHECK(check_presence(segment, holds));
  forget_read();
  if (holds == SegmentContent::leaves)
    return read_leaves(segment.first() + part * segment.block_size());
  QUORATE_TRY(const std::uint64_t erased_count, erased(number));
  if (erased_count < segment.size()) QUORATE_CHECK(part_of_texts(segment, part));
  return Done{};
}

void Archive::check_segments() {
  const Result<Extent> all = extent();
  if (!all || all->segments == 0) return;
  if (next_poll_ >= all->segments) next_poll_ = 0;
  // Bad files are not read at every look. Those that are well again make room for the next.
  auto it = next_poll_ % polls_between_retries == 0 ? bad_.begin() : bad_.end();
  for (std::uint64_t failed = 0, seen = 0;
       it != bad_.end() && failed < files_named && seen < files_of_a_retry; ++seen) {
    const auto [number, holds] = it->first;
    if (read_again(number, holds, it->second.part)) {
      it = bad_.erase(it);
    } else {
      ++failed;
      ++it;
    }
  }
  (void)check_presence(next_poll_++);  // state() has what came of it
}

ArchiveState Archive::state() {
  (void)extent();
  return last_state();
}

ArchiveState Archive::last_state() const {
  ArchiveState state{extent_.segments, extent_.leaves(), bad_.size(), {}};
  std::uint64_t named = 0;
  for (const auto& [file, file_problem] : bad_) {
    if (named == files_named) {
      state.problem += "; and " + std::to_string(bad_.size() - named) + " more";
      break;
    }
    state.problem += (named++ > 0 ? "; " : "") + file_problem.what;
  }
  return state;
}

}  // namespace quorate::ledger
