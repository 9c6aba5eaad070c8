// Turns the targets of a revocation into entries for the list.

#pragma once

#include <string>
#include <vector>

#include "client/home/held_trust.h"
#include "client/operations/base/client.h"
#include "proto/statement/revocation_list.h"

namespace quorate::operations {

struct ToRevoke {
  std::vector<std::string> targets;  // as in client/trust/revocable.h, or files
  std::string until = {};            // empty: as long as each target could be used
  bool skips_ledgers = false;        // enter only the targets, without their certificates
  bool is_stolen = false;            // also revoke the keys of certificates
};

// The targets in their order, then the certificates that belong to them. Fails with `usage` if a
// target is doubtful, because an entry can't be taken back.
[[nodiscard]] CommandResult<std::vector<statement::RevocationEntry>> entries_of(
    Client& client, const home::HeldTrust& held, const ToRevoke& wanted,
    const std::vector<driver::NodeDescription>& answers);

}  // namespace quorate::operations
