// Makes the next trust bundle: from a draft that people edit to a bundle that the nodes hold.

#pragma once

#include "client/operations/signing/job.h"
#include "client/operations/signing/request_signature.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::operations {

// The text of a draft, filled in from the newest bundle and the pinned roots.
CommandResult<std::string> draft_bundle(Client& client);

std::string with_lifetime(std::string draft, std::uint64_t lifetime_s);

struct BundleParams {
  Path file;  // the draft to propose, or the bundle to sign
  std::string profile = {};
  Credentials credentials = {};
  std::optional<Path> to = {};  // a trust folder to write besides the home's
};

struct PublishedBundle {
  std::uint64_t version;
  statement::Hash hash;
  std::size_t holders;  // nodes that hold it
  Path file;
};

// Writes the bundle of a draft to `output`, signs it with the roots and personal keys that this
// client has, and publishes it. Fails with `pending` while others must still sign that file, and
// with `too_few_nodes` if it is signed and kept, but fewer nodes took it than its bundle roots'
// threshold, or none.
CommandResult<PublishedBundle> propose_bundle(Client& client, const BundleParams& params,
                                              const Path& output, Overwrite overwrite);

// Shows the observer a bundle that somebody proposed, then signs and publishes it in the same way.
CommandResult<PublishedBundle> sign_bundle(Client& client, const BundleParams& params,
                                           bool is_confirmed);

// The same without asking, for a bundle that this client has read, and had signed by its quorum.
CommandResult<PublishedBundle> publish_signed_bundle(Client& client, const Path& file);

// Signs the next trust bundle without a draft that somebody edits.

// Brings the home's chain of bundles up to date, and returns whether there is one. A home without a
// chain begins with the newest bundle at the nodes that a pinned root of purpose `bundle` has
// signed. Fails with `usage` if the nodes hold only bundles that no such root has signed, and they
// are a majority of the roster or could sign bundles. Of fewer it only warns.
CommandResult<bool> follow_own_bundles(Client& client);

struct RenewBundleParams {
  enum class When {
    always,
    // Only if there is none yet, it has expired, it lacks a root of `added`, or it names other
    // members than a root has.
    outdated,
  };
  When when = When::always;
  std::optional<std::uint64_t> ttl_s = {};  // none: as long as the bundle before
  std::vector<std::string> added = {};      // pinned roots that the bundle is to name as well
  std::string profile = {};
  Credentials credentials = {};
  std::optional<Path> to = {};
};

// The next bundle says what the newest says, with the present members of its roots. The first names
// all pinned roots. A bundle whose signing was interrupted is finished first, because nodes that
// have approved it refuse any other of its version. Returns none if no bundle was due, and fails as
// propose_bundle() does.
CommandResult<std::optional<PublishedBundle>> renew_bundle(Client& client,
                                                           const RenewBundleParams& params);

// Whether the nodes are a threshold of the members of a root of purpose `bundle`.
bool could_sign_bundles(const std::set<ed25519::Point>& nodes,
                        const std::vector<ceremony::EpochRecord>& roots);

}  // namespace quorate::operations
