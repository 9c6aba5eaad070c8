// Follows the chain of trust bundles, which says which roots exist. These operations take a client's
// options instead of a Client, because a home that only reads trust folders has no roster.

#pragma once

#include "client/home/held_trust.h"
#include "client/operations/base/client.h"

namespace quorate::operations {

// What the home holds; newest_bundle() is not null. An expired bundle is not an error here.
[[nodiscard]] CommandResult<home::HeldTrust> current_trust(const ClientOptions& options);

struct TrustUpdate {
  std::optional<statement::Hash> first = {};  // starts a chain at the bundle with this hash
  std::optional<Path> from = {};              // a trust folder to read instead of asking the nodes
  std::optional<Path> to = {};                // a trust folder to write besides the home's
};
// Fetches the newest bundle and list, and returns the same as current_trust(). If too few nodes answer,
// or the folder has a newer bundle, a list or a CRL that does not count, it writes the rest, and fails.
[[nodiscard]] CommandResult<home::HeldTrust> update_trust(const ClientOptions& options,
                                                          const Observer& observer,
                                                          const TrustUpdate& params);

struct VerifiedTrustFile {
  bool is_bundle = false;   // else it is a revocation list
  bool is_known = false;    // a bundle that the home has already
  bool is_older = false;    // a list that is older than the home's
  bool is_overdue = false;  // a list that should have been renewed
};
// Checks a bundle or list against the home's chain, and stores nothing of it.
[[nodiscard]] CommandResult<VerifiedTrustFile> verify_trust_file(const ClientOptions& options,
                                                                 const Path& file);

}  // namespace quorate::operations
