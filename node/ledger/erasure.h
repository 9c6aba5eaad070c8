// Forgetting what is behind the veils of old records: names, tokens, reasons. The leaves stay, so
// the tree still verifies; nobody can try candidates against a veil whose salt is gone.

#pragma once

#include "crypto/base/result.h"
#include "node/ledger/ledger.h"
#include "node/store/store.h"

namespace quorate::ledger {

struct Erased {
  std::uint64_t records = 0;   // that are older
  std::uint64_t texts = 0;     // that were behind their veils
  std::uint64_t verdicts = 0;  // stored answers, which name the requester
};

// Of all records whose time is before `before_ms`, in the tables of every layout and in the archive.
// A stored answer is kept as long as its statement can be asked for again (`now_ms`), and a profile or
// a list of people as long as any record under which it was in force.
//
// Not beside an Aging. It works a piece at a time; where it fails (`io`, `ledger_rewritten`), calling
// it again does the rest. If a file of the archive is missing, it erases nothing.
[[nodiscard]] Result<Erased> erase(store::Store& store, Ledger& ledger, std::uint64_t before_ms,
                                   std::uint64_t now_ms, const Progress& progress);

// What stands for one record in other tables than `text`, but for its profile. `may_be_veiled`: it is
// from before layout 4. Inside a transaction of the caller's.
[[nodiscard]] Status erase_beside(store::Store& store, std::uint64_t index,
                                  const record::Record& record, bool may_be_veiled, Erased& erased);

}  // namespace quorate::ledger
