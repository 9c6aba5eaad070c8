// The link that newcomers join with, as the quorum is now.

#pragma once

#include "client/home/quorum_link.h"
#include "client/operations/base/client.h"

namespace quorate::operations {

// The servers' domain: `typed`, which the home then remembers, or else what it remembers.
CommandResult<std::string> quorum_domain(const home::Home& home, const std::string& typed);

// The same in every home that knows the newest members. Asks the nodes.
CommandResult<home::QuorumLink> make_link(Client& client, const std::string& typed_domain);

}  // namespace quorate::operations
