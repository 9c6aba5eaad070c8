// X.509 certificates that an imported CA had revoked, and that must be on our list before a CRL is made from it.

#pragma once

#include <vector>

#include "client/operations/signing/request_signature.h"
#include "proto/x509/build.h"

namespace quorate::operations {

// What a CA had revoked before it is imported.
struct OldRevocations {
  statement::RootId root_id;  // need not exist yet
  std::vector<x509::Serial> serials;
  std::uint64_t until;  // of the entries; cut to the ten years that a list allows
  std::vector<ed25519::Point> members;
  Credentials credentials = {};  // of somebody who may ask for revocation lists
  std::string list_root = {};    // see fetch_lists()
  std::string profile = {};
};
// Adds those that are not on the list yet, and sends the list to every member. Fails unless all of
// them hold it then. It is safe to call it again.
[[nodiscard]] CommandResult<Done> enter_old_revocations(Client& client, const OldRevocations& old);

}  // namespace quorate::operations
