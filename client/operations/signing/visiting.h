// A client that the nodes don't know shows them its request first, and gets a pass to have it signed.

#pragma once

#include <set>

#include "client/operations/base/client.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

struct Passes {
  std::set<ed25519::Point> members;  // that gave one, or need none
  std::vector<NodeOutcome> others;   // the other members, with their reasons
};

// Before its ID token is fetched: nodes give a pass only to the client that a statement is bound to.
[[nodiscard]] Status bind_to_client(const Client& client, statement::Statement& statement);

// Fails as a signature does if fewer than a threshold of the root's members give a pass.
[[nodiscard]] CommandResult<Passes> visit_members(Client& client, const ceremony::EpochRecord& root,
                                                  const request::Request& request);

}  // namespace quorate::operations
