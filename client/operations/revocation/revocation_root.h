// Chooses the root that signs revocation lists, fetches its lists, and stores what it signed.

#pragma once

#include "client/home/held_trust.h"
#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

struct ListRoot {
  ceremony::EpochRecord record;
  home::HeldTrust held;  // follows the lists of that root
};

// Fetches the root's newest lists, and sends them to nodes that are behind. An empty `name` means the
// only known root of purpose `revocation`; if there are several, the one that the trust bundle names.
[[nodiscard]] CommandResult<ListRoot> fetch_lists(Client& client, const std::string& name);

// Stores a signed list, KRL or CRL in the home, sends a list to the nodes, and returns the file that
// it wrote. A bundle is only written to `target`, because other roots may still have to sign it.
[[nodiscard]] CommandResult<Path> finish_trust_request(Client& client,
                                                       const ceremony::EpochRecord& record,
                                                       const statement::Statement& statement,
                                                       const Signature& signature,
                                                       const Path& target);

// The pinned X.509 roots, without those that a threshold of their members report as retired.
[[nodiscard]] CommandResult<std::vector<ceremony::EpochRecord>> x509_roots(
    const Client& client, const std::vector<driver::NodeDescription>& answers);

}  // namespace quorate::operations
