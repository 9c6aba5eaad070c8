// Whose revocation list this client makes and fetches, and what it took of it.

#pragma once

#include <string>

#include "client/cli/base/arguments.h"
#include "client/cli/base/signing.h"
#include "client/home/held_trust.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::cli {

// What a list is called where neither a list nor a bundle says it.
inline constexpr std::string_view usual_list_name = "revoked";

// `wanted` (--root); else the only root of purpose `revocation` that is known, and of several the
// one that the trust bundle names. `held` follows its lists from then on.
[[nodiscard]] CommandResult<ceremony::EpochRecord> follow_revocation_root(
    Client& client, home::HeldTrust& held, const std::string& wanted);

// The root's signature over a payload, as an envelope.
attestation::Envelope envelope_of(const ceremony::EpochRecord& record,
                                  const statement::Statement& statement,
                                  const Signature& signature);

// A list that was signed a moment ago: taken here, and brought to the nodes. How many hold it.
[[nodiscard]] CommandResult<std::size_t> finish_list(Client& client, home::HeldTrust& held,
                                                     const attestation::Envelope& envelope);

// Writes the KRL and its signature to the home's trust folder.
[[nodiscard]] CommandResult<Done> finish_krl(const Client& client, const home::HeldTrust& held,
                                             const ceremony::EpochRecord& record,
                                             const statement::Statement& statement,
                                             const Signature& signature);

// Of a request that waited for approvals: a list, KRL or CRL ends as if it had been signed at once; a
// bundle is written to `target`, where other roots may still have to sign it.
[[nodiscard]] CommandResult<Exit> deliver_trust(Client& client, const ceremony::EpochRecord& record,
                                                const statement::Statement& statement,
                                                const Signature& signature, const Path& target);

}  // namespace quorate::cli
