// What the nodes' ledgers know of those who are to be revoked: whether there is anybody of that
// name, and which certificates they have, since sshd refuses serials and has never heard of people.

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

// Pulls the ledgers first, and notes what can't be seen there: a certificate that only others know
// of would stay good for sshd. `roots`: those that sign SSH certificates.
[[nodiscard]] CommandResult<InLedgers> look_up_in_ledgers(
    Client& client, const std::vector<trust::Revocable>& revoked, const trust::RootIds& roots,
    const trust::X509Roots& x509_roots);

}  // namespace quorate::operations
