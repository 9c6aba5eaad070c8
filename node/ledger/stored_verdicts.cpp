#include "node/ledger/stored_verdicts.h"

#include "proto/ledger/merkle.h"

namespace quorate::node {

Result<std::vector<StoredVerdict>> StoredVerdicts::of_request(std::uint64_t not_after,
                                                              const layout::Hash& request_id) {
  QUORATE_TRY(const std::vector<std::uint64_t> leaves,
              store_.verdicts().leaves_of(not_after, request_id));
  std::vector<StoredVerdict> found;
  for (const std::uint64_t leaf : leaves) {
    QUORATE_TRY(store::AnswerRow row, store_.verdicts().answer(leaf));
    QUORATE_TRY(record::Leaf stands, ledger_.leaf(leaf));
    QUORATE_TRY(StoredVerdict stored, key_.open(leaf, std::move(stands), std::move(row)));
    if (stored.verdict.request_id == request_id) found.push_back(std::move(stored));
  }
  return found;
}

Status StoredVerdicts::check_in_ledger(const StoredVerdict& stored) {
  QUORATE_TRY(const ledger::Tree tree, ledger_.tree());
  if (stored.leaf < tree.size) {
    QUORATE_TRY(const auto path, ledger_.inclusion_path(stored.leaf, tree.size));
    const layout::Hash hash = record::leaf_hash(record::leaf(stored.salt, stored.record));
    if (record::includes(tree, stored.leaf, hash, path)) return Done{};
  }
  return fail(Code::ledger_rewritten, "this node's ledger was rewritten: leaf " +
                                          std::to_string(stored.leaf) +
                                          " does not lead to the last checkpoint");
}

Status StoredVerdicts::write(StoredVerdict& stored, std::span<const store::VeiledText> texts,
                             const std::optional<store::Serials::Certificate>& certificate,
                             std::uint64_t clock_ms) {
  const record::Verdict& verdict = stored.verdict;
  QUORATE_TRY(Journal::Written written, journal_.verdict(verdict, clock_ms));
  stored.leaf = written.leaf;
  stored.record = std::move(written.record);
  store::Verdicts& rows = store_.verdicts();
  QUORATE_CHECK(rows.put(verdict.not_after, verdict.request_id, stored.leaf, key_.row_of(stored)));
  if (certificate)
    QUORATE_CHECK(rows.serials().take(*certificate, verdict.request_id, stored.leaf));
  return store_.texts().keep(stored.leaf, texts);
}

Status StoredVerdicts::renew(const StoredVerdict& stored) {
  return store_.verdicts().renew(stored.leaf, key_.row_of(stored));
}

}  // namespace quorate::node
