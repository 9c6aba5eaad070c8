// Settles the requests that too few nodes approved, and that a corrupt node could have completed.

#pragma once

#include "client/operations/revocation/revoke.h"

namespace quorate::operations {

struct SettleParams {
  RevokeParams revocation;  // without targets
  std::string reason;       // for what can't be revoked; empty: that stays unsettled
  std::string who;
};

struct Settled {
  std::vector<std::string> revoked;  // requests, in hex
  std::size_t accepted = 0;          // by the reason
  std::size_t left = 0;
  std::uint64_t undecided = 0;      // requests that only a later pull lets the audit judge
  std::vector<std::string> unread;  // nodes whose copies are missing or damaged, and may hide more
};

// Goes by the copies in the home, as verify_ledgers() does. It revokes the certificates that could
// still be used. Fails as revoke() does, also if that is incomplete.
CommandResult<Settled> settle_requests(Client& client, SettleParams params);

}  // namespace quorate::operations
