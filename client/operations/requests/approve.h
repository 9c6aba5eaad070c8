// Adds an approval to a request that somebody else made, after the approver has read it.

#pragma once

#include "client/operations/signing/artifact.h"
#include "proto/request/approval.h"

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

}  // namespace quorate::operations
