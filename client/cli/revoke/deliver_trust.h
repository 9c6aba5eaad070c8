// What `quorate request` does with a signed revocation list, KRL, CRL or trust bundle.

#pragma once

#include "client/cli/base/signing.h"

namespace quorate::cli {

// Calls finish_trust_request(), and prints the file and the next step.
[[nodiscard]] CommandResult<Exit> deliver_trust(Client& client, const Console& console,
                                                const ceremony::EpochRecord& record,
                                                const statement::Statement& statement,
                                                const Signature& signature, const Path& target);

}  // namespace quorate::cli
