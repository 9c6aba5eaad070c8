// Marks findings of verify_ledgers() as explained, and takes that back. Asks no node.

#pragma once

#include "client/operations/audit/verify_ledgers.h"

namespace quorate::operations {

struct ExplainParams {
  std::vector<std::string> ids;  // audit::id_of(), or more of the digest
  std::string reason;
  std::string who;
};

// Verifies the ledgers first. Fails with `usage`, and stores nothing, unless every id names exactly one
// finding that can be explained.
[[nodiscard]] CommandResult<std::vector<ExplainedFinding>> explain_findings(
    const Client& client, const ExplainParams& params);

// Returns the ids. Fails with `usage`, and removes nothing, if one of them has no explanation.
[[nodiscard]] CommandResult<std::vector<std::string>> undo_explanations(
    const Client& client, const std::vector<std::string>& ids);

}  // namespace quorate::operations
