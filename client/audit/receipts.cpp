#include "client/audit/receipts.h"

#include "crypto/base/hex.h"
#include "proto/ledger/receipt.h"
#include "proto/ledger/record.h"

namespace quorate::audit {

void Receipts::want(const Finding& finding) {
  for (const RecordPlace& place : finding.records) {
    const bool is_here =
        place.node == replica_->node() && place.index < replica_->mark().held.frontier.size();
    if (is_here && proofs_.size() < receipts_limit) proofs_.try_emplace(place.index);
  }
}

// The tree over the roots of its blocks is the ledger's tree, if a block has a power of two leaves.
// So a path is the one within its block, and then that of the block.
Status Receipts::read() {
  constexpr std::uint64_t block_size = 1024;
  if (proofs_.empty()) return Done{};
  struct Wanted {
    Bytes leaf;
    std::vector<Hash> path = {};
  };
  std::map<std::uint64_t, Wanted> wanted;
  std::vector<Hash> roots;
  std::vector<Hash> block;
  const Held& held = replica_->mark().held;
  QUORATE_TRY(Leaves leaves, replica_->leaves());
  for (std::uint64_t index = 0;; ++index) {
    QUORATE_TRY(std::optional<Bytes> leaf, leaves.next());
    if (!leaf) break;
    block.push_back(record::leaf_hash(*leaf));
    if (proofs_.contains(index)) wanted.emplace(index, Wanted{*std::move(leaf)});
    if (block.size() < block_size && index + 1 < held.frontier.size()) continue;
    for (auto one = wanted.lower_bound(roots.size() * block_size); one != wanted.end(); ++one)
      one->second.path = record::inclusion_path(block, one->first % block_size);
    roots.push_back(record::tree_root(block));
    block.clear();
  }
  for (auto& [index, one] : wanted) {
    const Result<record::Leaf> leaf = record::decode_leaf(one.leaf);
    if (!leaf) continue;
    for (const Hash& hash : record::inclusion_path(roots, index / block_size))
      one.path.push_back(hash);
    const record::Receipt receipt{leaf->salt, index, held.frontier.size(), std::move(one.path),
                                  held.note};
    const std::string which = replica_->node() + " " + std::to_string(index);
    proofs_[index].push_back({"record " + which, to_hex(leaf->record_bytes)});
    proofs_[index].push_back({"receipt " + which, to_hex(record::encode(receipt))});
  }
  return Done{};
}

void Receipts::add_to(Finding& finding) const {
  for (const RecordPlace& place : finding.records) {
    const auto found = proofs_.find(place.index);
    if (place.node != replica_->node() || found == proofs_.end()) continue;
    finding.proofs.insert(finding.proofs.end(), found->second.begin(), found->second.end());
  }
}

}  // namespace quorate::audit
