// Makes the next trust bundle: from a draft that people edit to a bundle that the nodes hold.

#pragma once

#include "client/operations/signing/artifact.h"
#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

// The text of a draft, filled in from the newest bundle and the pinned roots.
[[nodiscard]] CommandResult<std::string> draft_bundle(Client& client);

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

// Writes the bundle of a draft to `output`, signs it with the roots and personal keys that this client
// has, and publishes it. Fails with `pending` while others must still sign that file, and with
// `too_few_nodes` if it is signed and kept, but fewer nodes took it than its bundle roots' threshold, or none.
[[nodiscard]] CommandResult<PublishedBundle> propose_bundle(Client& client,
                                                            const BundleParams& params,
                                                            const Path& output,
                                                            Overwrite overwrite);

// Goes on with a file that propose_bundle() wrote in this home, without asking anybody.
[[nodiscard]] CommandResult<PublishedBundle> resume_bundle(Client& client,
                                                           const BundleParams& params);

// Shows the observer a bundle that somebody proposed, then signs and publishes it in the same way.
[[nodiscard]] CommandResult<PublishedBundle> sign_bundle(Client& client, const BundleParams& params,
                                                         bool is_confirmed);

}  // namespace quorate::operations
