// An approver's answer to a request that somebody else made: in its file, or left with the nodes.

#pragma once

#include "client/operations/requests/waiting.h"
#include "client/operations/signing/artifact.h"
#include "proto/statement/approval.h"

namespace quorate::operations {

struct ApprovalParams {
  Path file;                        // of the request
  std::optional<Path> own = {};     // the approver's copy of what the request names; it must match
  std::optional<Path> key = {};     // else `approver` or `requester` in the home
  std::optional<Path> output = {};  // else the request's own file
  std::string expires = "12h";
  bool is_confirmed = false;
};

struct Approved {
  SavedRequest saved;
  request::Approval approval;
  std::string fingerprint;  // of the approver's key
};

// Shows the request through the observer's confirm(). Asks no node, and needs no roster.
[[nodiscard]] CommandResult<Approved> approve_request(const ClientOptions& options,
                                                      const Observer& observer,
                                                      const ApprovalParams& params);

struct ApprovedAtNodes {
  Delivered delivered;
  request::Approval approval;
  std::string fingerprint;
};

// The same for the request whose id begins with `digits`, in the place of `params.file`. What is
// signed is shown from the request's own bytes; the nodes add only people's names.
[[nodiscard]] CommandResult<ApprovedAtNodes> approve_waiting(Client& client,
                                                             const std::string& digits,
                                                             const ApprovalParams& params);

struct DeclineParams {
  std::string id;  // as typed
  std::string reason = {};
  std::optional<Path> key = {};  // as for an approval
};

struct DeclinedAtNodes {
  Delivered delivered;
  std::string fingerprint;
};

// Tells the requester that this approver will not approve. Others still may.
[[nodiscard]] CommandResult<DeclinedAtNodes> decline_waiting(Client& client,
                                                             const DeclineParams& params);

}  // namespace quorate::operations
