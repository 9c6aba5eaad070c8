// Finds the requests that wait at the nodes, and leaves an approver's answer with them.

#pragma once

#include "client/operations/signing/inboxes.h"
#include "client/operations/signing/saved_request.h"

namespace quorate::operations {

// The digits, if the argument is the beginning of a request id and no file has that name.
std::optional<std::string> typed_request_id(const Path& argument);

// What the nodes show this client, the oldest first. Nodes that fail are warned of. Fails if no root
// has a threshold of members that answer.
[[nodiscard]] CommandResult<std::vector<letters::Summary>> list_waiting(Client& client);

// A request that a threshold of its root's members hold.
struct WaitingRequest {
  Inboxes inboxes;  // on the client's connections
  ceremony::EpochRecord root;
  LoadedRequest loaded;  // without approvals; its statement has the id
  letters::Summary summary;
};
// A request that fewer hold, as when a node was away, is first brought to the others for them to judge.
// Fails with `unknown_request`, and with `usage` if the digits fit several.
[[nodiscard]] CommandResult<WaitingRequest> find_waiting(Client& client, const std::string& digits);

// Who asks, and who has answered or may: by name, as a threshold of members say. Printable ASCII.
Fields names_of(const letters::Summary& summary);

// Where an approval or a decline has arrived.
struct Delivered {
  letters::Summary summary;  // of the nodes that took it
  std::vector<NodeOutcome> other_nodes;
};
// Puts `ask` to the root's members. Fails unless the letters of a threshold then show the answer,
// which messages call `what`.
[[nodiscard]] CommandResult<Delivered> deliver(
    Client& client, const WaitingRequest& waiting, const driver::InboxAsk& ask,
    const std::string& what, const std::function<bool(const inbox::Letter&)>& shows_it);

}  // namespace quorate::operations
