// Lists the certificates that the quorum has issued. client/certs decides; this pulls the ledgers and
// the revocation lists, with the lookup that a revocation uses.

#pragma once

#include "client/certs/inventory.h"
#include "client/operations/base/client.h"

namespace quorate::operations {

// It takes a client with the role `auditor`. A ledger that can't be pulled is a warning, and a gap if too
// few are left. Lists that can't be fetched are a gap, too. Fails with `usage` if `root` is not empty and
// names no root that issues certificates; the listing has all roots' either way.
[[nodiscard]] CommandResult<certs::Listing> list_certificates(Client& client,
                                                              const std::string& root = "");

}  // namespace quorate::operations
