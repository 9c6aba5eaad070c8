// Following a ledger to which other replicas append. With two busy replicas that happens in every
// turn, so it takes as few queries as it can.

#include "crypto/base/invariant.h"
#include "node/ledger/ledger.h"
#include "node/ledger/rows.h"

namespace quorate::ledger {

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
  const auto checkpoint = record::open_note(note, origin_, identity_);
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
  if (!path || !record::extends(tree, earlier, *path)) return std::nullopt;
  const Result<Edge> edge = load_edge(tree.size, std::move(read));
  if (!edge || edge->root() != tree.root) return std::nullopt;
  return Memory{*edge, {}, note, tree.size, earlier, *std::move(leaves)};
}

Result<std::optional<Hash>> Ledger::root_at(std::uint64_t size) {
  using Root = std::optional<Hash>;
  QUORATE_TRY(const Memory* memory, memory_now());
  if (size > memory->edge.size) return Root();
  if (size == 0) return Root(record::tree_root({}));
  if (memory->earlier && memory->earlier->size == size) return Root(memory->earlier->root);
  const Tree tree{memory->edge.size, memory->edge.root()};
  if (size == tree.size) return Root(tree.root);

  // The proof has all peaks of the earlier tree, unless that has only one.
  RangeRoots read = memory->edge.roots_of_peaks();
  QUORATE_TRY(const std::vector<Hash> path, consistency_path(size, tree.size, &read));
  QUORATE_TRY(const Hash root, range_root(0, size, &read));
  if (!record::extends(tree, {size, root}, path)) {
    return rewritten("the hashes over its first " + std::to_string(size) +
                     " leaves do not lead to the last checkpoint");
  }
  return Root(root);
}

}  // namespace quorate::ledger
