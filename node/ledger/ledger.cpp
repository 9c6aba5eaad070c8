#include "node/ledger/ledger.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "node/ledger/merkle_proofs.h"

namespace quorate::ledger {
namespace {

// A transaction with more leaves keeps the hashes of its last ones.
constexpr std::size_t max_newest_leaves = 4096;

}  // namespace

Hash Ledger::Edge::root(std::array<Hash, 64>* tails) const {
  std::optional<Hash> reached;
  for (unsigned level = 0; level < peaks.size() && (size >> level) != 0; ++level) {
    if (tails != nullptr && reached) (*tails)[level] = *reached;
    if (((size >> level) & 1) == 0) continue;
    reached = reached ? node_hash(peaks[level], *reached) : peaks[level];
  }
  return reached ? *reached : ledger::tree_root({});
}

Ledger::RangeRoots Ledger::Edge::roots_of_peaks() const {
  RangeRoots roots;
  for (unsigned level = 0; level < peaks.size(); ++level) {
    if (((size >> level) & 1) != 0) roots.emplace(range_of_peak(size, level), peaks[level]);
  }
  return roots;
}

void Ledger::Newest::begin_at(const Edge& edge) {
  before = edge;
  salts.clear();
  leaves.clear();
  subtrees.clear();
}

// At each level the sibling is missing, or cut short by the tree's end, or complete. A complete one
// was completed by one of these leaves, or else it was a peak before them.
std::vector<Hash> Ledger::Newest::path(std::uint64_t index) const {
  const std::uint64_t size = before.size + leaves.size();
  const auto levels = static_cast<unsigned>(std::bit_width(size - 1));
  std::vector<Hash> siblings;
  siblings.reserve(levels);
  for (unsigned level = 0; level < levels; ++level) {
    const std::uint64_t sibling = (index >> level) ^ 1;
    const std::uint64_t end = (sibling + 1) << level;
    if ((sibling << level) >= size) continue;
    if (end > size) {
      siblings.push_back(tails[level]);
    } else if (end <= before.size) {
      siblings.push_back(before.peaks[level]);
    } else if (level == 0) {
      siblings.push_back(leaves[sibling - before.size]);
    } else {
      siblings.push_back(subtrees[row_of(level, sibling) - subtrees_of(before.size)]);
    }
  }
  return siblings;
}

Ledger::Ledger(sql::Database& database, std::string origin, const ed25519::Point& identity)
    : database_(database),
      origin_(std::move(origin)),
      identity_(identity),
      archive_(database,
               [this](unsigned level, std::uint64_t number) { return subtree(level, number); }) {}

Result<std::unique_ptr<Ledger>> Ledger::open(sql::Database& database, std::string origin,
                                             const ed25519::Point& identity) {
  std::unique_ptr<Ledger> ledger(new Ledger(database, std::move(origin), identity));
  QUORATE_TRY(const Memory* memory, ledger->memory_now());
  const std::uint64_t size = memory->sealed;
  // From a multiple of a power of two on, so that few hashes stand for all that is before.
  const std::uint64_t from = size <= checked_at_start
                                 ? 0
                                 : (size - checked_at_start) / checked_at_start * checked_at_start;
  QUORATE_TRY(const ledger::Extent archived, ledger->archive_.extent());
  if (archived.segments > 0 && archived.leaves() >= size) {
    return rewritten("its archive has " + std::to_string(archived.leaves()) +
                     " leaves, but the last checkpoint covers " + std::to_string(size));
  }
  QUORATE_CHECK(
      ledger->check(std::max(from, archived.leaves()), [](std::uint64_t, std::uint64_t) {}));
  QUORATE_CHECK(ledger->check_end(size));
  return ledger;
}

Result<Ledger::Edge> Ledger::load_edge(std::uint64_t size, RangeRoots read) {
  QUORATE_CHECK(read_together(std::array{Range(0, size)}, read));
  Edge edge;
  edge.size = size;
  for (unsigned level = 0; level < edge.peaks.size(); ++level) {
    if (((size >> level) & 1) == 0) continue;
    const auto [from, to] = range_of_peak(size, level);
    QUORATE_TRY(edge.peaks[level], range_root(from, to, &read));
  }
  return edge;
}

Result<std::optional<std::string>> Ledger::stored_note() {
  return database_.value<std::string>("SELECT note FROM checkpoint");
}

Result<Ledger::Memory> Ledger::load() {
  QUORATE_TRY(std::optional<std::string> note, stored_note());
  Memory memory;
  if (!note) return memory;
  memory.note = *std::move(note);
  const auto checkpoint = open_note(memory.note, origin_, identity_);
  if (!checkpoint) {
    return rewritten("its checkpoint is not one of " + origin_ +
                     " by this node's key: " + checkpoint.error().message);
  }
  memory.sealed = checkpoint->tree.size;
  QUORATE_TRY(memory.edge, load_edge(memory.sealed));
  if (memory.edge.root() != checkpoint->tree.root) {
    return rewritten("the hashes over its " + std::to_string(memory.sealed) +
                     " leaves have the root " + to_hex(memory.edge.root()) +
                     ", and the last checkpoint says " + to_hex(checkpoint->tree.root));
  }
  return memory;
}

Result<Ledger::Memory*> Ledger::memory_now() {
  if (!memory_ || memory_is_of_ != database_.rolled_back()) {
    if (memory_) QUORATE_REACHED("ledger: read again after a roll-back");
    memory_.reset();
    memory_is_of_ = database_.rolled_back();
    QUORATE_TRY(memory_, load());
  }
  return &*memory_;
}

Result<std::uint64_t> Ledger::append(const Salt& salt, ByteView record) {
  QUORATE_INVARIANT(database_.is_in_transaction() && record.size() <= record_limit);
  QUORATE_TRY(Memory * memory, memory_now());
  const std::uint64_t index = memory->edge.size;
  // Or a transaction was committed with leaves that no checkpoint covers.
  QUORATE_INVARIANT(memory->sealed == index || unsealed_is_of_ == database_.begun());
  unsealed_is_of_ = database_.begun();

  Newest& newest = memory->newest;
  if (memory->sealed == index || newest.leaves.size() >= max_newest_leaves) {
    newest.begin_at(memory->edge);
  }
  // An append that failed may have left some.
  newest.subtrees.resize(subtrees_of(index) - subtrees_of(newest.before.size));

  const Bytes data = ledger::leaf(salt, record);
  QUORATE_TRY(sql::Query insert,
              database_.query("INSERT INTO leaf (number, data) VALUES (?1, ?2)"));
  QUORATE_CHECK(insert.bind(1, index).bind_view(2, data).run());
  const Hash of_leaf = leaf_hash(data);
  Hash hash = of_leaf;
  unsigned level = 0;
  for (; ((index >> level) & 1) != 0; ++level) {
    hash = node_hash(memory->edge.peaks[level], hash);
    const std::uint64_t row = row_of(level + 1, index >> (level + 1));
    QUORATE_TRY(sql::Query insert_subtree,
                database_.query("INSERT INTO subtree (number, hash) VALUES (?1, ?2)"));
    QUORATE_CHECK(insert_subtree.bind(1, row).bind_view(2, hash).run());
    newest.subtrees.push_back(hash);
  }
  newest.salts.push_back(salt);
  newest.leaves.push_back(of_leaf);
  memory->edge.peaks[level] = hash;
  ++memory->edge.size;
  return index;
}

Status Ledger::seal(const ed25519::SigningKey& identity) {
  QUORATE_INVARIANT(database_.is_in_transaction() && identity.public_key() == identity_);
  QUORATE_TRY(Memory * memory, memory_now());
  if (memory->sealed == memory->edge.size) return Done{};
  const Hash root = memory->edge.root(&memory->newest.tails);
  std::string note = sign_note({origin_, {memory->edge.size, root}}, identity);
  QUORATE_CHECK(
      database_.run("INSERT INTO checkpoint (number, note) VALUES (1, ?1) ON CONFLICT (number) DO "
                    "UPDATE SET note = ?1",
                    note));
  memory->note = std::move(note);
  memory->sealed = memory->edge.size;
  return Done{};
}

Result<Tree> Ledger::tree() {
  QUORATE_TRY(const Memory* memory, memory_now());
  return Tree{memory->edge.size, memory->edge.root()};
}

Result<Leaf> Ledger::leaf(std::uint64_t index) {
  QUORATE_TRY(const Bytes bytes, leaf_bytes(index));
  auto leaf = decode_leaf(bytes);
  if (!leaf) return rewritten(leaves_named(0, index) + " is not a record of this node");
  return std::move(*leaf);
}

Result<std::uint64_t> Ledger::last_record_ms() {
  QUORATE_TRY(const Memory* memory, memory_now());
  if (memory->edge.size == 0) return std::uint64_t{0};
  QUORATE_TRY(const Leaf last, leaf(memory->edge.size - 1));
  return last.record.time_ms;
}

bool Ledger::may_show() const {
  return !database_.is_in_transaction() || QUORATE_PLANTED(receipt_before_commit);
}

Result<std::string> Ledger::note() {
  QUORATE_INVARIANT(may_show());
  QUORATE_TRY(const Memory* memory, memory_now());
  return memory->note;
}

Result<Receipt> Ledger::receipt(std::uint64_t index, RangeRoots* read) {
  QUORATE_INVARIANT(may_show());
  QUORATE_TRY(const Memory* memory, memory_now());
  QUORATE_INVARIANT(index < memory->sealed && memory->sealed == memory->edge.size);
  if (const Newest& newest = memory->newest; newest.has(index)) {
    return Receipt{newest.salts[index - newest.before.size], index, memory->sealed,
                   newest.path(index), memory->note};
  }
  QUORATE_TRY(const Bytes bytes, leaf_bytes(index));
  QUORATE_TRY(std::vector<Hash> path, inclusion_path(index, memory->sealed, read));
  const Tree tree{memory->sealed, memory->edge.root()};
  if (!includes(tree, index, leaf_hash(bytes), path)) {
    return rewritten(leaves_named(0, index) + " does not lead to the last checkpoint");
  }
  Receipt receipt{{}, index, memory->sealed, std::move(path), memory->note};
  std::copy_n(bytes.begin(), receipt.salt.size(), receipt.salt.begin());
  return receipt;
}

// Following a ledger to which other replicas append. With two busy replicas that happens in every
// turn, so it takes as few queries as it can.

Status Ledger::read_again() {
  QUORATE_INVARIANT(!database_.is_in_transaction());
  archive_.forget_stored();
  std::optional<Memory> before = std::exchange(memory_, std::nullopt);
  if (before && memory_is_of_ == database_.rolled_back()) {
    QUORATE_TRY(const std::optional<std::string> note, stored_note());
    if (note) memory_ = *note == before->note ? std::move(before) : grown_from(*before, *note);
  }
  QUORATE_CHECK(memory_now());
  return Done{};
}

// Whatever fails here is left to load(), which reads all peaks and says what is wrong.
std::optional<Ledger::Memory> Ledger::grown_from(const Memory& before, const std::string& note) {
  const auto checkpoint = open_note(note, origin_, identity_);
  const Tree earlier{before.edge.size, before.edge.root()};
  if (!checkpoint || earlier.size == 0 || checkpoint->tree.size <= earlier.size) {
    return std::nullopt;
  }
  const Tree& tree = checkpoint->tree;

  // The old peaks need not be read: the signed root vouches for them, or does not come out.
  RangeRoots read = before.edge.roots_of_peaks();
  std::vector<Range> wanted = ranges_of_consistency(earlier.size, tree.size);
  wanted.emplace_back(0, tree.size);
  wanted.emplace_back(tree.size - 1, tree.size);
  Result<Leaves> leaves = read_together(wanted, read);
  if (!leaves) return std::nullopt;
  const Result<std::vector<Hash>> path = consistency_path(earlier.size, tree.size, &read);
  if (!path || !extends(tree, earlier, *path)) return std::nullopt;
  const Result<Edge> edge = load_edge(tree.size, std::move(read));
  if (!edge || edge->root() != tree.root) return std::nullopt;
  return Memory{*edge, {}, note, tree.size, earlier, *std::move(leaves)};
}

Result<std::optional<Hash>> Ledger::root_at(std::uint64_t size) {
  using Root = std::optional<Hash>;
  QUORATE_TRY(const Memory* memory, memory_now());
  if (size > memory->edge.size) return Root();
  if (size == 0) return Root(ledger::tree_root({}));
  if (memory->earlier && memory->earlier->size == size) return Root(memory->earlier->root);
  const Tree tree{memory->edge.size, memory->edge.root()};
  if (size == tree.size) return Root(tree.root);

  // The proof has all peaks of the earlier tree, unless that has only one.
  RangeRoots read = memory->edge.roots_of_peaks();
  QUORATE_TRY(const std::vector<Hash> path, consistency_path(size, tree.size, &read));
  QUORATE_TRY(const Hash root, range_root(0, size, &read));
  if (!extends(tree, {size, root}, path)) {
    return rewritten("the hashes over its first " + std::to_string(size) +
                     " leaves do not lead to the last checkpoint");
  }
  return Root(root);
}

}  // namespace quorate::ledger
