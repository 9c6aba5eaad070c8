// Asks the nodes which requests wait for approvals, and brings them an approver's answer.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/rpc/description.h"
#include "proto/wire/letter.h"

namespace quorate::driver {

struct InboxAsk {
  struct Decline {
    std::string reason;
    Bytes signature;  // SSHSIG blob over inbox::decline_message()
  };
  Bytes id{};        // the beginning of a request id; empty: all letters, without their requests
  Bytes approved{};  // the encoded request `id`, with a further approval
  std::optional<Decline> decline{};
};

struct NodeLetters {
  home::RosterNode node;
  // `unknown_kind` where its release has no inbox; else as in describe(). Only decoded: the caller
  // checks that a letter's request has its id.
  Result<std::vector<inbox::Letter>> letters;
};

// One answer for each of `described`, in its order. Only nodes that named the feature `inbox` there
// are asked. It may be called again and again with the same descriptions.
std::vector<NodeLetters> ask_inboxes(NodeConnections& quorum,
                                     const std::vector<NodeDescription>& described,
                                     const InboxAsk& ask, Milliseconds timeout);

}  // namespace quorate::driver
