// From what somebody typed behind `quorate revoke` to what is entered on the list.

#pragma once

#include <string>
#include <vector>

#include "client/home/held_trust.h"
#include "client/operations/base/client.h"
#include "proto/statement/revocation_list.h"

namespace quorate::operations {

struct ToRevoke {
  std::vector<std::string> targets;  // as in client/trust/revocable.h, or files
  std::string until;                 // empty: as long as each may matter
  bool skips_ledgers = false;        // then only what was typed is entered
  bool is_stolen = false;            // the keys of certificates go with them
};

// What was typed, in its order, and then the certificates that go with it. `usage` where something
// may not be what it was meant for: entries can't be taken back.
[[nodiscard]] CommandResult<std::vector<statement::RevocationEntry>> entries_of(
    Client& client, const home::HeldTrust& held, const ToRevoke& wanted,
    const std::vector<driver::NodeDescription>& answers);

}  // namespace quorate::operations
