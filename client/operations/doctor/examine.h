// Finds out the facts about a home and its quorum.

#pragma once

#include "client/operations/base/client.h"
#include "client/status/doctor_checks.h"
#include "client/status/report.h"

namespace quorate::operations {

// Never fails: what goes wrong is a fact. It makes no home and no key, and signs nothing. The nodes
// are asked as for `quorate status`, if the home is in a state for that.
status::Facts examine(const ClientOptions& options, const Observer& observer);

// Has the nodes judge what the real commands would ask, without signing: a list of causes always
// misses some. It tries whether each root signs for somebody, whether somebody can revoke and get
// the KRL and each CRL, and whether this home can, if it is meant to.

// Adds a notice to a root for each trial that too few of its members pass. `answers` are those of
// the report. A home that renews lists exchanges them with the nodes first, as a renewal does.
CommandResult<Done> add_trials(Client& client, const std::vector<rpc::NodeDescription>& answers,
                               status::StatusReport& report);

// Adds what is wrong with the root that the nodes follow, if they follow one.
void check_following(const Client& client, status::StatusReport& report);

}  // namespace quorate::operations
