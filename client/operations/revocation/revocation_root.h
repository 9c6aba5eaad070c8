// Whose revocation list this client makes and fetches, and what it took of it.

#pragma once

#include <string>

#include "client/home/held_trust.h"
#include "client/operations/base/client.h"
#include "client/operations/signing/request_signature.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::operations {

// What a list is called where neither a list nor a bundle says it.
inline constexpr std::string_view usual_list_name = "revoked";

// `wanted` (--root); else the only root of purpose `revocation` that is known, and of several the
// one that the trust bundle names. `held` follows its lists from then on.
[[nodiscard]] CommandResult<ceremony::EpochRecord> follow_revocation_root(
    Client& client, home::HeldTrust& held, const std::string& wanted);

// A list that was signed a moment ago: taken here, and brought to the nodes. How many hold it.
[[nodiscard]] CommandResult<std::size_t> finish_list(Client& client, home::HeldTrust& held,
                                                     const attestation::Envelope& envelope);

// Writes the KRL and its signature to the home's trust folder.
[[nodiscard]] CommandResult<Done> finish_krl(const Client& client, const home::HeldTrust& held,
                                             const ceremony::EpochRecord& record,
                                             const statement::Statement& statement,
                                             const Signature& signature);

// Completes a request that had to wait for approvals, and returns the file that it wrote. A list,
// KRL or CRL is handled as if it had been signed at once. A bundle is only written to `target`,
// because other roots may still have to sign it.
[[nodiscard]] CommandResult<Path> finish_trust_request(Client& client,
                                                       const ceremony::EpochRecord& record,
                                                       const statement::Statement& statement,
                                                       const Signature& signature,
                                                       const Path& target);

// Those that are pinned here and have terms, unless a threshold of members call them retired.
[[nodiscard]] CommandResult<std::vector<ceremony::EpochRecord>> x509_roots(
    const Client& client, const std::vector<driver::NodeDescription>& answers);

}  // namespace quorate::operations
