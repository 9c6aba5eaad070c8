// What one replica knows that the database must have, and the check that it does.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/ledger/ledger.h"
#include "node/replication/rows.h"

namespace quorate::replicas {

struct Proof {
  Id id{};
  std::uint64_t start = 0;  // the number of the newest process of this replica
  // The newest for which a proof may have been given. The replica never serves in an earlier one.
  Round round;
  // As of the last commit in a turn that served. Nothing later has left this replica.
  ledger::Tree tree{0, {}};
  Change change;
  std::map<Id, std::string> others;  // their names
  // The ids under which this replica was struck off, the newest last. An older copy of the database
  // still waits for them.
  std::vector<Id> former_ids;

  static constexpr std::size_t most_former_ids = 16;

  friend bool operator==(const Proof&, const Proof&) = default;
};

// What the database lacks of it, in words; empty: nothing. The ledger has been read again, and `newest`
// is the database's. Fails with `io`, and with `ledger_rewritten`.
[[nodiscard]] Result<std::string> missing_of(const Proof& proof, store::Database& database,
                                             ledger::Ledger& ledger, const Change& newest);

}  // namespace quorate::replicas
