// Signs the messages that cosign passes to its plugin. cosign itself handles registries and
// bundles.

#pragma once

#include "client/operations/signing/job.h"

namespace quorate::operations {

// Fails with `usage` if the root has another purpose.
CommandResult<ceremony::EpochRecord> cosign_root(Client& client, const std::string& name);

// Returns the signature of `request.root` over the contents of `file`; "-" is standard input. Waits
// for approvals until `request.deadline_s`. Asks no node if it is not one of cosign's payloads.
CommandResult<Bytes> sign_for_cosign(Client& client, RequestParams request, const Path& file);

// Whether `signature` is the root's over the contents of `file`.
CommandResult<bool> verify_for_cosign(Client& client, const std::string& root, ByteView signature,
                                      const Path& file);

}  // namespace quorate::operations
