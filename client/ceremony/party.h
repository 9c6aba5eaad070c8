// Who takes part in a ceremony, and in which roles. One identity key is one party.

#pragma once

#include <optional>
#include <vector>

#include "proto/ceremony/proposal.h"

namespace quorate::ceremony_leader {

struct Party {
  // By which a leader and its driver name it: its index in the target, or one that is free there.
  frost::Identifier number;
  ed25519::Point identity;
  std::optional<frost::Identifier> dealer;  // its index among the dealers
  bool receives;
  // Of a key that is imported or dealt. No node: it is asked for its deal alone (holder.h).
  bool is_holder = false;
};

// The receivers, ascending; then those who only deal.
std::vector<Party> parties(const ceremony::Proposal& proposal);

// The smallest index above `after` that the side does not have.
frost::Identifier free_index(const ceremony::Side& side, std::uint16_t after);

}  // namespace quorate::ceremony_leader
