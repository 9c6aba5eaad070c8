// Signs the next trust bundle without a draft that somebody edits.

#pragma once

#include "client/operations/trust/propose_bundle.h"
#include "proto/statement/bundle.h"

namespace quorate::operations {

// Brings the home's chain of bundles up to date, and returns whether there is one. A home without a
// chain begins with the newest bundle at the nodes that a pinned root of purpose `bundle` has signed.
// Fails with `usage` if the nodes hold only bundles that no such root has signed, and they are a majority
// of the roster or could sign bundles. Of fewer it only warns.
[[nodiscard]] CommandResult<bool> follow_own_bundles(Client& client);

struct RenewBundleParams {
  enum class When {
    always,
    // Only if there is none yet, it has expired, it lacks a root of `added`, or it names other
    // members than a root has.
    outdated,
  };
  When when = When::always;
  std::optional<std::uint64_t> life_s = {};  // none: as long as the bundle before
  std::vector<std::string> added = {};       // pinned roots that the bundle is to name as well
  std::string profile = {};
  Credentials credentials = {};
  std::optional<Path> to = {};
};

// The next bundle says what the newest says, with the present members of its roots. The first names
// all pinned roots. A bundle whose signing was interrupted is finished first, because nodes that have
// approved it refuse any other of its version. Returns none if no bundle was due, and fails as
// propose_bundle() does.
[[nodiscard]] CommandResult<std::optional<PublishedBundle>> renew_bundle(
    Client& client, const RenewBundleParams& params);

// Whether the nodes are a threshold of the members of a root of purpose `bundle`.
bool could_sign_bundles(const std::set<ed25519::Point>& nodes,
                        const std::vector<ceremony::EpochRecord>& roots);

// Whether the bundle names other members or another threshold than one of these roots has.
bool has_former_members(const statement::BundleContents& bundle,
                        const std::vector<ceremony::EpochRecord>& roots);

}  // namespace quorate::operations
