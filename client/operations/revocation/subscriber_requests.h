// Fetches from ACME front ends what their subscribers ask to revoke.

#pragma once

#include "client/operations/revocation/revocation_root.h"

namespace quorate::operations {

struct SubscriberRequests {
  std::vector<statement::RevocationEntry> entries = {};  // of the requests that hold
  std::size_t invalid = 0;
  std::vector<std::string> failed = {};  // the URLs of front ends that did not give all answers
};

// Asks each front end about each pinned X.509 root, for ten seconds in all. The pinned roots and the
// system's verify it. Whatever goes wrong is only a warning.
SubscriberRequests fetch_subscriber_requests(Client& client, const home::TrustFolder& folder,
                                             const std::vector<std::string>& urls);

}  // namespace quorate::operations
