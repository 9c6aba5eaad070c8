// An approver's answer to a request that somebody else made: in its file, or left with the nodes.

#pragma once

#include "client/operations/signing/job.h"
#include "client/operations/signing/pending_request.h"
#include "proto/statement/request.h"

namespace quorate::operations {

// Finds the requests that wait at the nodes, and leaves an approver's answer with them.

// The digits, if the argument is the beginning of a request id and no file has that name.
std::optional<std::string> typed_request_id(const Path& argument);

// What the nodes show this client, the oldest first. Nodes that fail are warned of. Fails if no
// root has a threshold of members that answer.
CommandResult<std::vector<signing::PendingSummary>> list_waiting(Client& client);

// A request that a threshold of its root's members hold.
struct WaitingRequest {
  Inboxes inboxes;  // on the client's connections
  ceremony::EpochRecord root;
  LoadedRequest loaded;  // without approvals; its statement has the id
  signing::PendingSummary summary;
};
// A request that fewer hold, as when a node was away, is first brought to the others for them to
// judge. Fails with `unknown_request`, and with `usage` if the digits fit several.
CommandResult<WaitingRequest> find_waiting(Client& client, const std::string& digits);

// The same for all that are wanted, the oldest first.
using IsWanted =
    std::function<bool(const ceremony::EpochRecord& root, const signing::PendingSummary&)>;
CommandResult<std::vector<WaitingRequest>> fetch_all_waiting(Client& client,
                                                             const IsWanted& is_wanted);

// Who asks, and who has answered or may: by name, as a threshold of members say. Printable ASCII.
Fields names_of(const signing::PendingSummary& summary);

// Where an approval or a decline has arrived.
struct Delivered {
  signing::PendingSummary summary;  // of the nodes that took it
  std::vector<NodeOutcome> other_nodes;
};

struct ApprovalParams {
  Path file;                        // of the request
  std::optional<Path> own = {};     // the approver's copy of what the request names; it must match
  std::optional<Path> key = {};     // else `approver` or `requester` in the home
  std::optional<Path> output = {};  // else the request's own file
  std::string expires = "12h";
  bool is_confirmed = false;
  std::string screen = {};  // what the approver reads, in the place of the request's fields
};

struct Approved {
  SavedRequest saved;
  statement::Approval approval;
  std::string fingerprint;  // of the approver's key
};

// Shows the request through the observer's confirm(). Asks no node, and needs no roster.
CommandResult<Approved> approve_request(const ClientOptions& options, const Observer& observer,
                                        const ApprovalParams& params);

struct ApprovedAtNodes {
  Delivered delivered;
  statement::Approval approval;
  std::string fingerprint;
};

// The same for a request at the nodes, in the place of `params.file`. What is
// signed is shown from the request's own bytes; the nodes add only people's names.
CommandResult<ApprovedAtNodes> approve_waiting(Client& client, const WaitingRequest& waiting,
                                               const ApprovalParams& params);
// Only adds it to the request.
CommandResult<Done> add_approval(const Client& client, const ApprovalParams& params,
                                 LoadedRequest& loaded);
bool is_requester(const statement::Request& request, const ssh::PublicKey& key);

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
CommandResult<DeclinedAtNodes> decline_waiting(Client& client, const DeclineParams& params);

}  // namespace quorate::operations
