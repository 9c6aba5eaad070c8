// Lists the certificates that the quorum has issued. client/revocation decides; this pulls the
// ledgers and the revocation lists, with the lookup that a revocation uses.

#pragma once

#include "client/operations/base/client.h"
#include "client/revocation/inventory.h"

namespace quorate::operations {

enum class Listed { for_filter, of_everybody };

// It takes a client with the role `auditor`. A ledger that can't be pulled is a warning, and a gap
// if too few are left. Lists that can't be fetched are a gap, too. Fails with `usage` if the
// filter's root issues no certificates. The listing has at least what
// revocation::select_certificates() needs for this filter, and no certificate that ended too long
// ago for it. It fills in `other_names`.
CommandResult<revocation::Listing> list_certificates(Client& client,
                                                     revocation::CertificateFilter& filter,
                                                     Listed listed);

}  // namespace quorate::operations
