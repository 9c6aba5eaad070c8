// RFC 9162 section 2.1.3.1 and 2.1.4.1 over stored subtrees. Each proof has at most one hash of a
// range that is no complete subtree, at the tree's right edge; so it reads O(log n) rows in all.

#include "node/ledger/merkle_proofs.h"

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "node/ledger/ledger.h"
#include "node/store/pages.h"
#include "node/store/verdicts.h"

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
WantedRows bind_wanted_rows(sql::Query& query, int first, int count, WantedRows& wanted) {
  WantedRows bound;
  for (int parameter = first; parameter < first + count; ++parameter) {
    query.bind(parameter, wanted.empty() ? std::int64_t{-1} : wanted.begin()->first);
    if (!wanted.empty()) bound.insert(wanted.extract(wanted.begin()));
  }
  return bound;
}

constexpr std::uint64_t leaves_between_reports = 65'536;
constexpr std::uint64_t records_of_page = store::Pages::max_row_count;

// The first row that a table may have: a walk from the beginning must meet rows that were slipped
// in before it, too.
std::int64_t first_row(std::uint64_t number) { return number == 0 ? INT64_MIN : as_row(number); }

// Fails with `ledger_rewritten` where the column holds no hash.
Result<Hash> hash_in(const sql::Query& row, int column, const std::string& subject) {
  const Bytes bytes = row.blob(column);
  Hash hash;
  if (bytes.size() != hash.size()) return rewritten("the hash over " + subject + " is not a hash");
  std::copy(bytes.begin(), bytes.end(), hash.begin());
  return hash;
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

Result<Bytes> Ledger::leaf_bytes(std::uint64_t index) {
  if (memory_ && memory_is_of_ == database_.rolled_back()) {
    const auto known = memory_->leaves_read.find(index);
    if (known != memory_->leaves_read.end()) return known->second;
  }
  QUORATE_TRY(const ledger::Extent archived, archive_.extent());
  if (index < archived.leaves()) {
    QUORATE_TRY(const ByteView leaf, archive_.leaf(index));
    return Bytes(leaf.begin(), leaf.end());
  }
  QUORATE_TRY(sql::Query query, database_.select("SELECT data FROM leaf WHERE number = ?1", index));
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return rewritten(leaves_named(0, index) + " is missing");
  return query.blob(0);
}

Result<Hash> Ledger::subtree(unsigned level, std::uint64_t number) {
  if (level == 0) {
    QUORATE_TRY(const Bytes leaf, leaf_bytes(number));
    return leaf_hash(leaf);
  }
  QUORATE_TRY(const ledger::Extent archived, archive_.extent());
  if (level < archived.level && (number << level) < archived.leaves()) {
    return archive_.subtree(level, number);
  }
  QUORATE_TRY(sql::Query query, database_.select("SELECT hash FROM subtree WHERE number = ?1",
                                                 row_of(level, number)));
  QUORATE_TRY(const bool has_row, query.step());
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
    root = node_hash(left, right);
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
    QUORATE_TRY(sql::Query query, database_.query(query_of_hashes_and_leaves()));
    const WantedRows hashes = bind_wanted_rows(query, 1, hashes_of_query, all_hashes);
    const WantedRows leaves =
        bind_wanted_rows(query, 1 + hashes_of_query, leaves_of_query, all_leaves);
    for (;;) {
      QUORATE_TRY(const bool has_row, query.step());
      if (!has_row) break;
      const bool is_leaf = query.integer(0) == 0;
      const WantedRows& wanted_rows = is_leaf ? leaves : hashes;
      const auto row = wanted_rows.find(query.integer(1));
      if (row == wanted_rows.end()) continue;
      if (is_leaf) {
        read.emplace(row->second, leaf_hash(query.view(2)));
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

// Whether leaves, stored hashes and the signed checkpoint still belong together. One walk does it
// for the newest part at a start, and for everything when somebody asks.

// The tree grown again from a leaf on, with every hash compared to the stored one.
class Ledger::Check {
 public:
  Check(const Edge& edge, const ed25519::Point& identity, store::Pages& subtrees)
      : edge_(edge), identity_(identity), subtrees_(subtrees) {}

  Status grow(ByteView data) {
    const std::uint64_t index = edge_.size;
    const auto leaf = decode_leaf(data);
    if (!leaf || leaf->record.node != identity_.bytes()) {
      return rewritten(leaves_named(0, index) + " is not a record of this node");
    }
    Hash hash = leaf_hash(data);
    unsigned level = 0;
    for (; ((index >> level) & 1) != 0; ++level) {
      hash = node_hash(edge_.peaks[level], hash);
      QUORATE_CHECK(compare(level + 1, index >> (level + 1), hash));
    }
    edge_.peaks[level] = hash;
    ++edge_.size;
    return Done{};
  }
  const Edge& edge() const { return edge_; }

 private:
  Status compare(unsigned level, std::uint64_t number, const Hash& hash) {
    const std::string leaves = leaves_named(level, number);
    QUORATE_TRY(const bool has_row, subtrees_.step());
    if (!has_row || as_number(subtrees_.row().integer(0)) != row_of(level, number)) {
      return rewritten("the hash over " + leaves + " is missing");
    }
    QUORATE_TRY(const Hash stored, hash_in(subtrees_.row(), 1, leaves));
    if (stored == hash) return Done{};
    return rewritten(leaves + " hash to " + to_hex(hash) + ", and " + to_hex(stored) +
                     " was stored when they were written");
  }

  Edge edge_;
  const ed25519::Point& identity_;
  store::Pages& subtrees_;
};

Status Ledger::check(std::uint64_t from, const Progress& progress) {
  QUORATE_TRY(const Memory* memory, memory_now());
  const std::uint64_t size = memory->sealed;
  QUORATE_TRY(const Edge edge, load_edge(from));
  QUORATE_TRY(store::Pages leaves, store::Pages::from(database_, leaves_in_pages, first_row(from)));
  QUORATE_TRY(store::Pages subtrees, store::Pages::from(database_,
                                                        "SELECT number, hash FROM subtree WHERE"
                                                        " number >= ?1 ORDER BY number LIMIT ?2",
                                                        first_row(subtrees_of(from))));
  Check check(edge, identity_, subtrees);
  for (std::uint64_t index = from; index < size; ++index) {
    QUORATE_TRY(const bool has_leaf, leaves.step());
    if (!has_leaf || leaves.row().integer(0) != as_row(index)) {
      return rewritten(leaves_named(0, index) + " is missing; the last checkpoint covers " +
                       std::to_string(size));
    }
    QUORATE_CHECK(check.grow(leaves.row().view(1)));
    if ((index + 1) % leaves_between_reports == 0) progress(index + 1 - from, size - from);
  }
  QUORATE_TRY(const bool has_more, leaves.step());
  if (has_more) {
    return rewritten("leaf " + std::to_string(leaves.row().integer(0)) +
                     " is beyond the last checkpoint, which covers " + std::to_string(size));
  }
  QUORATE_TRY(const bool has_more_hashes, subtrees.step());
  if (has_more_hashes) return rewritten("there are hashes beyond the last checkpoint");
  const Hash root = check.edge().root();
  const Hash expected = memory->edge.root();
  if (root != expected) {
    return rewritten("its " + std::to_string(size) + " leaves have the root " + to_hex(root) +
                     ", and the last checkpoint says " + to_hex(expected));
  }
  progress(size - from, size - from);
  return Done{};
}

// Cutting leaves off, with the hashes over them, would fit an older checkpoint. What the node
// stored beside them speaks against it.
Status Ledger::check_end(std::uint64_t size) {
  QUORATE_TRY(const auto highest, store::Verdicts(database_).highest_leaf());
  if (!highest || *highest < size) return Done{};
  return rewritten("a stored verdict refers to leaf " + std::to_string(as_row(*highest)) +
                   ", but the last checkpoint covers " + std::to_string(size));
}

Status Ledger::check_verdicts(std::uint64_t size) {
  QUORATE_CHECK(check_end(size));
  // They are asked for in ascending order, so on a server a page of records serves many.
  std::uint64_t first = 0;
  std::vector<Bytes> page;
  const auto keep = [&](std::uint64_t /*index*/, ByteView bytes,
                        const ledger::Record& /*record*/) -> Result<bool> {
    const ByteView record_bytes = record_in(bytes);
    page.emplace_back(record_bytes.begin(), record_bytes.end());
    return true;
  };
  return store::Verdicts(database_).check_all(size, [&](std::uint64_t index) -> Result<Bytes> {
    if (database_.server() == nullptr || index >= size) {
      QUORATE_TRY(Leaf stored_leaf, leaf(index));
      return std::move(stored_leaf.record_bytes);
    }
    if (index < first || index - first >= page.size()) {
      first = index;
      page.clear();
      QUORATE_CHECK(read(index, std::min(size, index + records_of_page), keep));
    }
    return page[index - first];
  });
}

Status Ledger::check_cosigned() {
  QUORATE_TRY(sql::Query query,
              database_.query("SELECT identity, origin, note FROM cosigned ORDER BY identity"));
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return Done{};
    const auto identity = ed25519::Point::parse(query.blob(0));
    if (!identity || !open_note(query.text(2), query.text(1), *identity)) {
      return rewritten("a checkpoint of " + printable(query.text(1)) +
                       " that it cosigned is not signed by that node");
    }
  }
}

// The archive compares what it reads with the segment's root. That must lead up to the hashes from
// which check() goes on.
Status Ledger::check_segment(const ledger::Extent& extent, std::uint64_t number) {
  QUORATE_CHECK(archive_.check_presence(number));
  const auto check_leaf = [&](std::uint64_t index, ByteView /*leaf*/,
                              const ledger::Record& record) -> Result<bool> {
    if (record.node != identity_.bytes()) {
      return rewritten(leaves_named(0, index) + " is not a record of this node");
    }
    QUORATE_CHECK(archived_texts(index, record));
    return true;
  };
  QUORATE_CHECK(read(number << extent.level, (number + 1) << extent.level, check_leaf));
  QUORATE_CHECK(archive_.check_indexes(number));
  for (unsigned level = extent.level; (number & 1) != 0; ++level, number >>= 1) {
    QUORATE_TRY(const Hash left, subtree(level, number - 1));
    QUORATE_TRY(const Hash right, subtree(level, number));
    QUORATE_TRY(const Hash stored, subtree(level + 1, number >> 1));
    const Hash hash = node_hash(left, right);
    if (stored != hash) {
      return rewritten(leaves_named(level + 1, number >> 1) + " hash to " + to_hex(hash) +
                       ", and " + to_hex(stored) + " was stored when they were written");
    }
  }
  return Done{};
}

Status Ledger::verify_all(const Progress& progress) {
  QUORATE_TRY(const Memory* memory, memory_now());
  QUORATE_TRY(const ledger::Extent archived, archive_.extent());
  archive_.forget_read();
  for (std::uint64_t number = 0; number < archived.segments; ++number) {
    QUORATE_CHECK(check_segment(archived, number));
    progress((number + 1) << archived.level, memory->sealed);
  }
  QUORATE_CHECK(check(archived.leaves(), [&](std::uint64_t done, std::uint64_t all) {
    progress(archived.leaves() + done, archived.leaves() + all);
  }));
  QUORATE_CHECK(check_verdicts(memory->sealed));
  return check_cosigned();
}

}  // namespace quorate::ledger
