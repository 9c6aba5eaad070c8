// Writes all that a verdict leaves in a node's database, and finds it again when its request does
// come again. Needs no Core, so that a benchmark can fill a node.
//
//   QUORATE_TRY(const auto earlier, verdicts.of_request(not_after, request_id));
//   QUORATE_TRY(store::Transaction transaction, store.begin());
//   QUORATE_CHECK(store.verdicts().spend(made_s, hiding));    // of an approval that is signed
//   QUORATE_CHECK(verdicts.write(stored, texts, certificate, clock_ms));
//   QUORATE_CHECK(journal.seal());
//   QUORATE_CHECK(transaction.commit());

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "node/ledger/journal.h"
#include "node/ledger/ledger.h"
#include "node/ledger/stored_verdict.h"
#include "node/store/store.h"
#include "node/store/texts.h"

namespace quorate::node {

class StoredVerdicts {
 public:
  // All four outlive this.
  StoredVerdicts(store::Store& store, ledger::Ledger& ledger, Journal& journal,
                 const ed25519::SigningKey& identity)
      : store_(store), ledger_(ledger), journal_(journal), key_(identity) {}

  // Of all persons, the oldest first, those of an open transaction among them. One look-up for a new
  // request. Fails with `ledger_rewritten` if one of them is not what this node wrote.
  [[nodiscard]] Result<std::vector<StoredVerdict>> of_request(std::uint64_t not_after,
                                                              const layout::Hash& request_id);
  // Before one of those is given out again: `ledger_rewritten` unless these very bytes lead to the
  // root. A MAC also holds for a row of a transaction that was never committed.
  [[nodiscard]] Status check_in_ledger(const StoredVerdict& stored);

  // Appends `stored.verdict` to the ledger, and fills in `leaf` and `record`. `texts` stand behind its
  // veils; `certificate` is the SSH certificate that it approves.
  [[nodiscard]] Status write(StoredVerdict& stored, std::span<const store::VeiledText> texts,
                             const std::optional<store::Serials::Certificate>& certificate,
                             std::uint64_t clock_ms);
  // What stands beside the record is as in `stored` now.
  [[nodiscard]] Status renew(const StoredVerdict& stored);

 private:
  store::Store& store_;
  ledger::Ledger& ledger_;
  Journal& journal_;
  VerdictKey key_;
};

}  // namespace quorate::node
