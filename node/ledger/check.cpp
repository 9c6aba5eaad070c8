// Whether leaves, stored hashes and the signed checkpoint still belong together. One walk does it
// for the newest part at a start, and for everything when somebody asks.

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/ledger/ledger.h"
#include "node/ledger/rows.h"
#include "node/store/pages.h"
#include "node/store/verdicts.h"

namespace quorate::ledger {
namespace {

constexpr std::uint64_t leaves_between_reports = 65'536;
constexpr std::uint64_t records_of_page = store::Pages::most_rows;

// The first row that a table may have: a walk from the beginning must meet rows that were slipped
// in before it, too.
std::int64_t first_row(std::uint64_t number) { return number == 0 ? INT64_MIN : as_row(number); }

}  // namespace

// The tree grown again from a leaf on, with every hash compared to the stored one.
class Ledger::Check {
 public:
  Check(const Edge& edge, const ed25519::Point& identity, store::Pages& subtrees)
      : edge_(edge), identity_(identity), subtrees_(subtrees) {}

  Status grow(ByteView data) {
    const std::uint64_t index = edge_.size;
    const auto leaf = record::decode_leaf(data);
    if (!leaf || leaf->record.node != identity_.bytes()) {
      return rewritten(leaves_named(0, index) + " is not a record of this node");
    }
    Hash hash = record::leaf_hash(data);
    unsigned level = 0;
    for (; ((index >> level) & 1) != 0; ++level) {
      hash = record::node_hash(edge_.peaks[level], hash);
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
      return rewritten(leaves_named(0, index) + " is missing; the last checkpoint is over " +
                       std::to_string(size));
    }
    QUORATE_CHECK(check.grow(leaves.row().view(1)));
    if ((index + 1) % leaves_between_reports == 0) progress(index + 1 - from, size - from);
  }
  QUORATE_TRY(const bool has_more, leaves.step());
  if (has_more) {
    return rewritten("leaf " + std::to_string(leaves.row().integer(0)) +
                     " stands behind the last checkpoint, which is over " + std::to_string(size));
  }
  QUORATE_TRY(const bool has_more_hashes, subtrees.step());
  if (has_more_hashes) return rewritten("there are hashes behind the last checkpoint");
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
  return rewritten("a stored verdict is that of leaf " + std::to_string(as_row(*highest)) +
                   ", and the last checkpoint is over " + std::to_string(size));
}

Status Ledger::check_verdicts(std::uint64_t size) {
  QUORATE_CHECK(check_end(size));
  // They are asked for in ascending order, so on a server a page of records serves many.
  std::uint64_t first = 0;
  std::vector<Bytes> page;
  const auto keep = [&](std::uint64_t /*index*/, ByteView bytes,
                        const record::Record& /*record*/) -> Result<bool> {
    const ByteView stands = record_in(bytes);
    page.emplace_back(stands.begin(), stands.end());
    return true;
  };
  return store::Verdicts(database_).check_all(size, [&](std::uint64_t index) -> Result<Bytes> {
    if (database_.server() == nullptr || index >= size) {
      QUORATE_TRY(record::Leaf stands, leaf(index));
      return std::move(stands.record_bytes);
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
  QUORATE_TRY(store::Query query,
              database_.query("SELECT identity, origin, note FROM cosigned ORDER BY identity"));
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return Done{};
    const auto identity = ed25519::Point::parse(query.blob(0));
    if (!identity || !record::open_note(query.text(2), query.text(1), *identity)) {
      return rewritten("a checkpoint of " + printable(query.text(1)) +
                       " that it cosigned is not signed by that node");
    }
  }
}

// The archive compares what it reads with the segment's root. That must lead up to the hashes from
// which check() goes on.
Status Ledger::check_segment(const archive::Extent& extent, std::uint64_t number) {
  QUORATE_CHECK(archive_.check_presence(number));
  const auto check_leaf = [&](std::uint64_t index, ByteView /*leaf*/,
                              const record::Record& record) -> Result<bool> {
    if (record.node != identity_.bytes()) {
      return rewritten(leaves_named(0, index) + " is not a record of this node");
    }
    QUORATE_CHECK(archived_texts(index, record));
    return true;
  };
  QUORATE_CHECK(read(number << extent.level, (number + 1) << extent.level, check_leaf));
  QUORATE_CHECK(archive_.check_places(number));
  for (unsigned level = extent.level; (number & 1) != 0; ++level, number >>= 1) {
    QUORATE_TRY(const Hash left, subtree(level, number - 1));
    QUORATE_TRY(const Hash right, subtree(level, number));
    QUORATE_TRY(const Hash stored, subtree(level + 1, number >> 1));
    const Hash hash = record::node_hash(left, right);
    if (stored != hash) {
      return rewritten(leaves_named(level + 1, number >> 1) + " hash to " + to_hex(hash) +
                       ", and " + to_hex(stored) + " was stored when they were written");
    }
  }
  return Done{};
}

Status Ledger::verify_all(const Progress& progress) {
  QUORATE_TRY(const Memory* memory, memory_now());
  QUORATE_TRY(const archive::Extent archived, archive_.extent());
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
