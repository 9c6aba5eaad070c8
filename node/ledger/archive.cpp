// Which segments there are, and removing files that are not theirs.

#include "node/ledger/archive.h"

#include <algorithm>
#include <charconv>

#include "node/store/columns.h"
#include "node/store/read_rows.h"

namespace quorate::archive {
namespace {

constexpr std::int64_t most_segments = std::int64_t{1} << 40;

Unexpected<Error> table_changed() {
  return fail(Code::ledger_rewritten,
              "this node's ledger was rewritten: its list of archived segments was changed");
}

}  // namespace

Archive::Archive(store::Database& database, RootOf root_of)
    : database_(database),
      root_of_(std::move(root_of)),
      folder_{&database.files(), database.folder() / "archive"} {}

void Archive::forget_stored() {
  extent_is_of_.reset();
  forget_read();
}

Result<Extent> Archive::extent() {
  if (extent_is_of_ == database_.rolled_back()) return extent_;
  QUORATE_TRY(store::Query query,
              database_.query("SELECT number, level FROM segment ORDER BY number DESC LIMIT 1"));
  QUORATE_TRY(const bool has_row, query.step());
  Extent found;
  if (has_row) {
    const std::int64_t last = query.integer(0);
    const std::int64_t level = query.integer(1);
    if (last < 0 || last >= most_segments || level < least_level || level > most_level) {
      return table_changed();
    }
    found = {static_cast<unsigned>(level), static_cast<std::uint64_t>(last) + 1};
  }
  // A failover may have taken segments back.
  bad_.erase(bad_.lower_bound({found.segments, Holds::leaves}), bad_.end());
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
  QUORATE_TRY(store::Query query,
              database_.query("INSERT INTO segment (number, level, erased) VALUES (?1, ?2, ?3)"));
  query.bind(1, store::as_bits(segment.number)).bind(2, store::as_bits(segment.level));
  return query.bind(3, store::as_bits(erased)).run();
}

Result<std::uint64_t> Archive::erased(std::uint64_t segment) {
  QUORATE_TRY(store::Query query, database_.query("SELECT erased FROM segment WHERE number = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, store::as_bits(segment)).step());
  if (!has_row) return table_changed();
  return static_cast<std::uint64_t>(query.integer(0));
}

Status Archive::set_erased(std::uint64_t segment, std::uint64_t leaves) {
  forget_read();
  QUORATE_TRY(store::Query query,
              database_.query("UPDATE segment SET erased = ?2 WHERE number = ?1"));
  return query.bind(1, store::as_bits(segment)).bind(2, store::as_bits(leaves)).run();
}

Result<std::vector<std::uint64_t>> Archive::segments_with_texts() {
  QUORATE_TRY(const Extent all, extent());
  QUORATE_TRY(store::Query query,
              database_.query("SELECT number FROM segment WHERE erased < ?1 ORDER BY number DESC"));
  query.bind(1, std::int64_t{1} << all.level);
  return store::read_rows<std::uint64_t>(query, [](const store::Query& row) {
    return Result<std::uint64_t>(static_cast<std::uint64_t>(row.integer(0)));
  });
}

Result<std::uint64_t> Archive::next_with_texts(std::uint64_t from) {
  QUORATE_TRY(const Extent all, extent());
  QUORATE_TRY(store::Query query, database_.query("SELECT number FROM segment WHERE number >= ?1"
                                                  " AND erased < ?2 ORDER BY number LIMIT 1"));
  query.bind(1, store::as_bits(from)).bind(2, std::int64_t{1} << all.level);
  QUORATE_TRY(const bool has_row, query.step());
  return has_row ? static_cast<std::uint64_t>(query.integer(0)) : all.segments;
}

Status Archive::remove_for_good(const std::vector<std::string>& names) {
  if (names.empty()) return Done{};
  for (const std::string& name : names) {
    const std::filesystem::path file = folder_.path / name;
    folder_.files->remove(file);
    if (folder_.files->open(file, store::Files::Access::read)) {
      return fail(Code::io, "can't remove " + file.string());
    }
  }
  return folder_.files->settle_folder(folder_.path);
}

Status Archive::remove_texts(std::uint64_t segment) {
  return remove_for_good({name_of(segment, Holds::texts)});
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
    for (const Holds holds : {Holds::leaves, Holds::texts}) {
      const bool is_noted = holds == Holds::leaves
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

}  // namespace quorate::archive
