// Verifies the copies of the ledgers in the home. Asks no node.

#pragma once

#include "client/audit/cross_check.h"
#include "client/audit/explanations.h"
#include "client/audit/ledger_check.h"
#include "client/operations/base/client.h"

namespace quorate::operations {

struct VerifiedLedger {
  std::string node;
  std::uint64_t pulled_at_s;
  audit::Counts counts;
  std::vector<std::string> cosigned_by;
};

struct ExplainedFinding {
  audit::Finding finding;
  audit::Explanation explanation;
};

struct Verification {
  std::vector<VerifiedLedger> ledgers;
  std::vector<std::string> missing;        // nodes that were never pulled
  std::vector<std::string> damaged;        // nodes whose copies are left out of the comparison
  spill::Sorted<audit::Finding> findings;  // without those that were explained
  audit::CrossReport across;               // its findings are among those
  std::vector<ExplainedFinding> explained = {};
};

// Checks each copy by itself, then all against each other. What is wrong is a finding, not an error.
// Fails with `io` where the copies' disk has no room for temporary files.
[[nodiscard]] CommandResult<Verification> verify_ledgers(const Client& client);

}  // namespace quorate::operations
