// What a command does about hand-overs, before a reshare and after it. client/ceremony has the rules.

#pragma once

#include "client/operations/roots/survey.h"

namespace quorate::operations {

// Brings all nodes the bundles and lists. Fails with `too_few_holders` if one of `members` does not
// know afterwards what is revoked.
[[nodiscard]] CommandResult<Done> publish_all_lists(Client& client, const Identities& members);

// A new root has no hand-over. So this brings its members the lists, and fails with `too_few_holders`
// if those that lack one could sign by themselves. It does nothing for other ceremonies.
[[nodiscard]] CommandResult<Done> check_founders_know_lists(Client& client, const Survey& survey,
                                                            const ceremony::Proposal& proposal);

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
