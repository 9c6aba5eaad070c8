// RFC 9162 section 2.1.3.1 and 2.1.4.1 over stored subtrees. Each proof has at most one hash of a
// range that is no complete subtree, at the tree's right edge; so it reads O(log n) rows in all.

#include <algorithm>

#include "crypto/base/invariant.h"
#include "node/ledger/ledger.h"
#include "node/ledger/rows.h"

namespace quorate::ledger {
namespace {

// The largest power of two below n, for n > 1: how many leaves go to the left.
std::uint64_t split(std::uint64_t n) { return std::bit_floor(n - 1); }

// Enough for most proofs in a tree of some million leaves.
constexpr int hashes_of_query = 32;
constexpr int leaves_of_query = 4;

const char* query_of_hashes_and_leaves() {
  static const std::string sql = "SELECT 1, number, hash FROM subtree WHERE number IN " +
                                 list_of_parameters(1, hashes_of_query) +
                                 " UNION ALL SELECT 0, number, data FROM leaf WHERE number IN " +
                                 list_of_parameters(1 + hashes_of_query, leaves_of_query);
  return sql.c_str();
}

// By their rows, in one of the two tables.
using WantedRows = std::map<std::int64_t, Ledger::Range>;

void add_wanted_rows(Ledger::Range range, const Ledger::RangeRoots& read, WantedRows& hashes,
                     WantedRows& leaves) {
  while (range.first < range.second && !read.contains(range)) {
    const std::uint64_t size = std::bit_floor(range.second - range.first);
    const Ledger::Range complete(range.first, range.first + size);
    range.first = complete.second;
    if (read.contains(complete)) continue;
    const auto level = static_cast<unsigned>(std::countr_zero(size));
    if (level == 0) {
      leaves.emplace(as_row(complete.first), complete);
    } else {
      hashes.emplace(as_row(row_of(level, complete.first >> level)), complete);
    }
  }
}

// Takes the next rows out of `wanted`. Parameters that are left over name no row.
WantedRows bind_wanted_rows(store::Query& query, int first, int count, WantedRows& wanted) {
  WantedRows bound;
  for (int parameter = first; parameter < first + count; ++parameter) {
    query.bind(parameter, wanted.empty() ? std::int64_t{-1} : wanted.begin()->first);
    if (!wanted.empty()) bound.insert(wanted.extract(wanted.begin()));
  }
  return bound;
}

}  // namespace

std::string list_of_parameters(int first, int count) {
  std::string list = "(";
  for (int parameter = first; parameter < first + count; ++parameter) {
    list += parameter == first ? "?" : ", ?";
    list += std::to_string(parameter);
  }
  return list + ")";
}

std::string leaves_named(unsigned level, std::uint64_t number) {
  if (level == 0) return "leaf " + std::to_string(number);
  return "the leaves " + std::to_string(number << level) + " to " +
         std::to_string(((number + 1) << level) - 1);
}

Result<Hash> hash_in(const store::Query& row, int column, const std::string& what) {
  const Bytes bytes = row.blob(column);
  Hash hash;
  if (bytes.size() != hash.size()) return rewritten("the hash over " + what + " is not a hash");
  std::copy(bytes.begin(), bytes.end(), hash.begin());
  return hash;
}

Result<Bytes> Ledger::leaf_bytes(std::uint64_t index) {
  if (memory_ && memory_is_of_ == database_.rolled_back()) {
    const auto known = memory_->leaves_read.find(index);
    if (known != memory_->leaves_read.end()) return known->second;
  }
  QUORATE_TRY(const archive::Extent archived, archive_.extent());
  if (index < archived.leaves()) {
    QUORATE_TRY(const ByteView leaf, archive_.leaf(index));
    return Bytes(leaf.begin(), leaf.end());
  }
  QUORATE_TRY(store::Query query, database_.query("SELECT data FROM leaf WHERE number = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, as_row(index)).step());
  if (!has_row) return rewritten(leaves_named(0, index) + " is missing");
  return query.blob(0);
}

Result<Hash> Ledger::subtree(unsigned level, std::uint64_t number) {
  if (level == 0) {
    QUORATE_TRY(const Bytes leaf, leaf_bytes(number));
    return record::leaf_hash(leaf);
  }
  QUORATE_TRY(const archive::Extent archived, archive_.extent());
  if (level < archived.level && (number << level) < archived.leaves()) {
    return archive_.subtree(level, number);
  }
  QUORATE_TRY(store::Query query, database_.query("SELECT hash FROM subtree WHERE number = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, as_row(row_of(level, number))).step());
  if (!has_row) return rewritten("the hash over " + leaves_named(level, number) + " is missing");
  return hash_in(query, 0, leaves_named(level, number));
}

Result<Hash> Ledger::range_root(std::uint64_t from, std::uint64_t to, RangeRoots* read) {
  if (read != nullptr) {
    if (const auto found = read->find({from, to}); found != read->end()) return found->second;
  }
  const std::uint64_t leaves = to - from;
  Hash root{};
  if (std::has_single_bit(leaves)) {
    const auto level = static_cast<unsigned>(std::countr_zero(leaves));
    QUORATE_TRY(root, subtree(level, from >> level));
  } else {
    const std::uint64_t middle = from + split(leaves);
    QUORATE_TRY(const Hash left, range_root(from, middle, read));
    QUORATE_TRY(const Hash right, range_root(middle, to, read));
    root = record::node_hash(left, right);
  }
  if (read != nullptr) read->emplace(Range(from, to), root);
  return root;
}

Result<Ledger::Leaves> Ledger::read_together(std::span<const Range> ranges, RangeRoots& read) {
  Leaves found;
  if (database_.server() == nullptr) return found;
  WantedRows all_hashes;
  WantedRows all_leaves;
  for (const Range& range : ranges) add_wanted_rows(range, read, all_hashes, all_leaves);
  while (!all_hashes.empty() || !all_leaves.empty()) {
    QUORATE_TRY(store::Query query, database_.query(query_of_hashes_and_leaves()));
    const WantedRows hashes = bind_wanted_rows(query, 1, hashes_of_query, all_hashes);
    const WantedRows leaves =
        bind_wanted_rows(query, 1 + hashes_of_query, leaves_of_query, all_leaves);
    for (;;) {
      QUORATE_TRY(const bool has_row, query.step());
      if (!has_row) break;
      const bool is_leaf = query.integer(0) == 0;
      const WantedRows& asked = is_leaf ? leaves : hashes;
      const auto row = asked.find(query.integer(1));
      if (row == asked.end()) continue;
      if (is_leaf) {
        read.emplace(row->second, record::leaf_hash(query.view(2)));
        found.emplace(row->second.first, query.blob(2));
      } else if (const Result<Hash> hash = hash_in(query, 2, {})) {
        read.emplace(row->second, *hash);
      }
    }
  }
  return found;
}

Result<std::vector<Hash>> Ledger::range_roots(std::span<const Range> ranges, RangeRoots* read) {
  RangeRoots own;
  if (database_.server() != nullptr) {
    if (read == nullptr) read = &own;
    QUORATE_CHECK(read_together(ranges, *read));
  }
  std::vector<Hash> roots;
  roots.reserve(ranges.size());
  for (const auto& [from, to] : ranges) {
    QUORATE_TRY(const Hash root, range_root(from, to, read));
    roots.push_back(root);
  }
  return roots;
}

Result<std::vector<Hash>> Ledger::inclusion_path(std::uint64_t index, std::uint64_t size,
                                                 RangeRoots* read) {
  QUORATE_INVARIANT(index < size);
  std::vector<Range> siblings;  // from the root downwards
  std::uint64_t from = 0;
  std::uint64_t to = size;
  while (to - from > 1) {
    const std::uint64_t middle = from + split(to - from);
    const bool is_left = index < middle;
    siblings.push_back(is_left ? Range(middle, to) : Range(from, middle));
    (is_left ? to : from) = middle;
  }
  QUORATE_TRY(std::vector<Hash> path, range_roots(siblings, read));
  std::reverse(path.begin(), path.end());
  return path;
}

std::vector<Ledger::Range> ranges_of_consistency(std::uint64_t earlier, std::uint64_t size) {
  QUORATE_INVARIANT(earlier > 0 && earlier <= size);
  std::vector<Ledger::Range> ranges;
  std::uint64_t from = 0;
  std::uint64_t to = size;
  while (earlier != to) {
    const std::uint64_t middle = from + split(to - from);
    const bool is_left = earlier <= middle;
    ranges.push_back(is_left ? Ledger::Range(middle, to) : Ledger::Range(from, middle));
    (is_left ? to : from) = middle;
  }
  // What is left ends where the earlier tree ends. If it is that whole tree, the verifier has it.
  if (from != 0) ranges.emplace_back(from, to);
  return ranges;
}

Result<std::vector<Hash>> Ledger::consistency_path(std::uint64_t earlier, std::uint64_t size,
                                                   RangeRoots* read) {
  QUORATE_TRY(std::vector<Hash> path, range_roots(ranges_of_consistency(earlier, size), read));
  std::reverse(path.begin(), path.end());
  return path;
}

}  // namespace quorate::ledger
