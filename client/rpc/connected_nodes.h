// client/home over a client's connections.

#pragma once

#include "client/home/nodes.h"
#include "client/rpc/description.h"

namespace quorate::driver {

class ConnectedNodes final : public nodes::Nodes {
 public:
  // `quorum` runs its own loop, and outlives this. `timeout` is for each question.
  ConnectedNodes(NodeConnections& quorum, Milliseconds timeout)
      : quorum_(quorum), timeout_(timeout) {}

  std::vector<nodes::Node> all() const override;
  // As driver::describe(), but it does not wait for a node that has timed out before.
  std::vector<NodeDescription> describe();
  // From now on a question ends with so many answers. The other nodes count as timed out.
  void be_content_with(std::size_t answers) { enough_ = answers; }

 private:
  Answers carry(std::span<const nodes::Node> asked, const wire::v1::Ask& ask) override;

  NodeConnections& quorum_;
  Milliseconds timeout_;
  std::size_t enough_ = SIZE_MAX;
};

nodes::Survey survey_of(std::vector<ceremony::EpochRecord> roots,
                        const std::vector<NodeDescription>& answers);

}  // namespace quorate::driver
