// Bundles and revocation lists between this home, the nodes, and trust folders: who is behind is
// brought what it lacks, whoever that is.

#pragma once

#include <string>

#include "client/home/held_trust.h"
#include "client/operations/signing/request_signature.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::operations {

// Of the home that --home names, or the usual one.
[[nodiscard]] CommandResult<home::HeldTrust> open_held(const ClientOptions& common);

// `usage`, with the next step, where nothing says yet which bundle to begin with.
[[nodiscard]] CommandResult<Done> check_has_chain(const home::HeldTrust& held);

// Takes what the nodes have of the chain and this home lacks, then brings each node what it lacks.
// What some node gives or refuses wrongly is a note; two bundles of one version end everything.
[[nodiscard]] CommandResult<Done> sync_bundles(Client& client, home::HeldTrust& held);
// The same for the lists that `held` follows, of the root with this id.
[[nodiscard]] CommandResult<Done> sync_lists(Client& client, home::HeldTrust& held,
                                             const statement::RootId& root_id);
// Takes what lies in another trust folder; the list as follow_bundle() does.
[[nodiscard]] CommandResult<Done> take_folder(const Observer& observer, home::HeldTrust& held,
                                              const home::TrustFolder& folder);

// The bundle says whose list counts. `expired` where it says nothing any more.
[[nodiscard]] CommandResult<const statement::TrustRoot*> follow_bundle(home::HeldTrust& held);

// Brings this bundle or list to all nodes of --nodes, and notes who would not have it. How many
// hold it now.
[[nodiscard]] CommandResult<std::size_t> bring(Client& client,
                                               const attestation::Envelope& envelope);

// --to: writes the folder that gateways and web servers read. KRL and list are left out where there
// are none.
[[nodiscard]] CommandResult<Done> write_copy(const home::HeldTrust& held,
                                             const std::optional<Path>& to);

// A root's signature over the list or bundle in this statement, as an envelope.
attestation::Envelope envelope_of(const ceremony::EpochRecord& record,
                                  const statement::Statement& statement,
                                  const Signature& signature);

}  // namespace quorate::operations
