// Forgetting what is behind the veils of old records: names, tokens, reasons. The leaves stay, so
// the tree still verifies; nobody can try candidates against a veil whose salt is gone.
//
// `ledger erase` also drops expired requests from the inbox, and refills the rate limits that were
// last used before its date.

#pragma once

#include "crypto/base/result.h"
#include "node/ledger/ledger.h"
#include "node/store/store.h"

namespace quorate::ledger {

struct Erased {
  std::uint64_t records = 0;      // that are older
  std::uint64_t texts = 0;        // that were behind their veils
  std::uint64_t verdicts = 0;     // stored answers, which name the requester
  std::uint64_t still_valid = 0;  // older records that keep their texts until their requests expire
};

// Of all records whose time is before `before_ms`, in the tables of every layout and in the archive.
// A stored answer is kept as long as its statement can be asked for again (`now_ms`), and a profile or
// a list of people as long as any record under which it was in force.
//
// It works a piece at a time; where it fails (`io`, `ledger_rewritten`), calling it again does the
// rest. If a file of the archive is missing, it erases nothing.
//
// In a file: not beside an Aging. On a server: with its lock held. Replicas may run meanwhile, so the
// profiles and people that are in force stay, and files that one has half written are discarded.
[[nodiscard]] Result<Erased> erase(store::Store& store, Ledger& ledger, std::uint64_t before_ms,
                                   std::uint64_t now_ms, const Progress& progress);

// SQLite zeroes a deleted row, but not the copies that it left when it moved that row between pages.
// This writes the whole file anew, and needs room for two more of its size. Close the database next.
[[nodiscard]] Status rewrite_file(store::Database& database);

}  // namespace quorate::ledger
