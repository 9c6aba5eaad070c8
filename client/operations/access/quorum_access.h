// What gateways and their users ask a quorum, apart from signatures.

#pragma once

#include "client/operations/base/client.h"
#include "client/rpc/attest/discovery.h"
#include "proto/statement/revocation_list.h"

namespace quorate::operations {

// A client that reports nothing, and waits only briefly for a node.
CommandResult<Client> open_gateway_home(const Path& home);

// Adds the quorum's access roots that could sign now, and what their nodes offer. They are called
// by the quorum's name, with a number if that is taken. Fails if there is none.
CommandResult<Done> add_access_roots(Client& client, attest::Found& found);

struct FetchedTrust {
  statement::Hash bundle;  // the newest
  std::uint64_t list_number;
  bool is_confirmed;  // a threshold of the revocation root's members have shown no newer list
  std::vector<statement::RevocationEntry>
      entries;  // of all lists in force, but for X.509 certificates
};
// Brings the home's trust folder up to date, in the chain that begins with `first`.
CommandResult<FetchedTrust> fetch_for_gateway(const Path& home, const statement::Hash& first);

}  // namespace quorate::operations
