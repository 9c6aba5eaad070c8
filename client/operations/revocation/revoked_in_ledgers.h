// Looks up the targets of a revocation in the ledgers: whether a name exists, and which certificates
// belong to it. sshd knows nothing of people, and can only refuse serials and keys.

#pragma once

#include <vector>

#include "client/operations/base/client.h"
#include "client/trust/certificates.h"
#include "client/trust/known_people.h"

namespace quorate::operations {

struct InLedgers {
  trust::KnownPeople people;
  std::vector<statement::RevocationEntry> certificates;
};

// Pulls the ledgers first. Warns of every gap in them, because sshd still accepts a certificate
// that is not found. `roots`: those that sign SSH certificates.
[[nodiscard]] CommandResult<InLedgers> look_up_in_ledgers(
    Client& client, const std::vector<trust::Revocable>& revoked, const trust::RootIds& roots,
    const trust::X509Roots& x509_roots);

}  // namespace quorate::operations
