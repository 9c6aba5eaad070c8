// `quorate approve` for an operator. Changes, lists, bundles and roots' certificates belong to no
// requester, so whoever gives the last approval also has them signed and published.

#pragma once

#include "client/operations/changes/change_session.h"
#include "client/operations/requests/complete.h"
#include "client/operations/trust/propose_bundle.h"

namespace quorate::operations {

struct AcceptedCeremonies {
  std::vector<ceremony::Id> ids;
};
using Approval =
    std::variant<ApprovedAtNodes, ChangeResult, Completion, PublishedBundle, AcceptedCeremonies>;

// Any request at the nodes, for anybody. One of those above fails with `pending` until it is
// signed.
CommandResult<Approval> approve_by_id(Client& client, const std::string& digits,
                                      const ApprovalParams& params);

// Asks about each of those that wait for this operator, changes first, and then about the
// ceremonies at their node. Goes on after one that fails or is not confirmed.
CommandResult<Done> approve_all(Client& client, const ApprovalParams& params,
                                const std::function<void(const CommandResult<Approval>&)>& report);

// A list, a bundle or a root's certificate.
CommandResult<Approval> approve_jointly(Client& client, const WaitingRequest& waiting,
                                        ApprovalParams params);

}  // namespace quorate::operations
