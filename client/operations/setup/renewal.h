// One round of what the renewal timer does, and the first round in the timer's own home.

#pragma once

#include "client/operations/base/roster_changes.h"
#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

// Makes a folder for files that others read, unless it is there.
CommandResult<Done> make_public_folder(const Path& folder);

struct ListRenewalParams {
  std::string root{};  // see fetch_lists()
  Credentials credentials{};
  std::optional<Path> to{};  // a trust folder to write besides the home's
};
// Has the revocation list, its CRLs and its KRL signed, as far as they are missing or due. Returns
// the list's number. A CRL that is refused does not hold the KRL up, and is a failure all the same.
CommandResult<std::uint64_t> renew_lists(Client& client, const ListRenewalParams& params);

// Gives a home that `quorate join --timer` made its roster, roots and bundles, and renews into
// `to`. When it succeeds, the nodes have let this home do all that the timer will. It can be
// repeated.
CommandResult<Done> prepare_timer(const ClientOptions& options, const Observer& observer,
                                  const std::optional<NodeEntries>& nodes, const Path& to);

}  // namespace quorate::operations
