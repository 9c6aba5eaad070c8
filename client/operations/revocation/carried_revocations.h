// X.509 certificates that were revoked elsewhere, and must be on our list before a CRL is made from it.

#pragma once

#include <vector>

#include "client/home/held_trust.h"
#include "client/operations/signing/request_signature.h"
#include "proto/x509/build.h"

namespace quorate::operations {

// Certificates of `x509_roots` that are missing from the list of `list_root`, which `held` follows, but
// are on the list of another revocation root that is pinned or named by a bundle.
[[nodiscard]] CommandResult<std::vector<statement::RevocationEntry>> entries_of_other_lists(
    Client& client, const home::HeldTrust& held, const statement::RootId& list_root,
    const std::vector<ceremony::EpochRecord>& x509_roots);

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
