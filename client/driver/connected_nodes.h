// client/nodes over a client's connections.

#pragma once

#include "client/driver/description.h"
#include "client/nodes/survey.h"

namespace quorate::driver {

class ConnectedNodes final : public nodes::Nodes {
 public:
  // `quorum` runs its own loop, and outlives this. `timeout` is for each question.
  ConnectedNodes(NodeConnections& quorum, Milliseconds timeout)
      : quorum_(quorum), timeout_(timeout) {}

  std::vector<nodes::Node> all() const override;
  // As driver::describe(), but it does not wait for a node that has timed out before.
  std::vector<NodeDescription> describe();

 private:
  Answers carry(std::span<const nodes::Node> asked, const wire::v1::Ask& ask) override;

  NodeConnections& quorum_;
  Milliseconds timeout_;
};

nodes::Survey survey_of(std::vector<ceremony::EpochRecord> roots,
                        const std::vector<NodeDescription>& answers);

}  // namespace quorate::driver
