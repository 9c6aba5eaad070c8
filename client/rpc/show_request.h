// Shows a request that waits for approvals to members that it has not come to yet. A token lives
// for minutes, and counts from when a node first saw it: so every node must see it now, though
// approvals come hours later.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "client/rpc/node_connections.h"
#include "client/rpc/round.h"
#include "client/signing/coordinator.h"

namespace quorate::rpc {

// Asks each of these members to sign, in a session of its own that nobody completes, and says what
// each made of the request. Those that gave no commitment to ask with are left out; so are all of
// them where fewer than a threshold gave one. `on_reports` is called once, by the loop, unless the
// Showing goes before that.
class RequestPresenter {
 public:
  using Reports = std::vector<signing::NodeReport>;
  struct Request {
    signing::Task task;
    Bytes bytes;
    std::set<frost::Identifier> members;
  };
  RequestPresenter(NodeConnections& quorum, Request request, Milliseconds timeout,
                   std::function<void(Reports)> on_reports);

 private:
  void on_commitments(const Answers& answers);
  void on_answers(const Answers& answers);

  NodeConnections& quorum_;
  Request request_;
  Milliseconds timeout_;  // of each of the two rounds
  std::function<void(Reports)> shown_;
  std::vector<frost::Identifier> called_members_;  // in the order of the round's questions
  std::optional<Round> round_;
};

// The same on a quorum's own loop, which it runs until the end.
std::vector<signing::NodeReport> show(NodeConnections& quorum, const signing::Task& task,
                                      const Bytes& request,
                                      const std::set<frost::Identifier>& members,
                                      Milliseconds timeout);

}  // namespace quorate::rpc
