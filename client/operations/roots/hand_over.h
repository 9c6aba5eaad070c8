// What a command does about hand-overs, before a reshare and after it. client/ceremony has the rules.

#pragma once

#include "client/operations/roots/survey.h"

namespace quorate::operations {

// Brings all nodes the lists and bundles that any of them, or this home, has. Warns of each of
// `members` that takes no list of a revocation root.
[[nodiscard]] CommandResult<Done> publish_all_lists(Client& client, const Identities& members);

// Fails, naming what is missing, unless the notes of the present members would count at each of `target`.
[[nodiscard]] CommandResult<Done> check_handover_would_work(Client& client, const Survey& survey,
                                                            const EpochRecord& base,
                                                            const ceremony::Side& target);

struct HandedOver {
  EpochRecord record;
  std::vector<std::string> finished;  // the nodes that waited, and wait no more
};
// Hands over to every member that waits. Fails with exit code 3 unless every member answers and none
// waits afterwards.
[[nodiscard]] CommandResult<HandedOver> hand_over(Client& client, const std::string& name);

}  // namespace quorate::operations
