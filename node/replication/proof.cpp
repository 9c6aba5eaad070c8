#include "node/replication/proof.h"

namespace quorate::replicas {

Result<std::string> missing_of(const Proof& proof, store::Database& database,
                               ledger::Ledger& ledger, const Change& newest) {
  QUORATE_TRY(const ledger::Tree tree, ledger.tree());
  if (tree.size < proof.tree.size) {
    return "the ledger has " + std::to_string(tree.size) + " of " +
           std::to_string(proof.tree.size) + " records";
  }
  if (proof.tree.size > 0 && tree != proof.tree) {
    QUORATE_TRY(const std::optional<ledger::Hash> root, ledger.root_at(proof.tree.size));
    if (root != proof.tree.root) {
      return "the first " + std::to_string(proof.tree.size) +
             " records of the ledger are not the same";
    }
  }
  if (proof.change.number > 0 && newest != proof.change) {
    // Its bytes are random, so only a database with the same history up to it has them.
    QUORATE_TRY(const bool is_there, has_change(database, proof.change));
    if (!is_there) {
      return "change " + std::to_string(proof.change.number) +
             " to the node's roots, lists or other data is gone";
    }
  }
  return std::string();
}

}  // namespace quorate::replicas
