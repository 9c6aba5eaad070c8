#include "client/rpc/holdings.h"

#include "client/rpc/connected_nodes.h"
#include "client/rpc/node_connections.h"

namespace quorate::driver {

std::vector<NodeHolding> ask_what_is_held(NodeConnections& quorum, const WantedHolding& wanted,
                                          Milliseconds timeout) {
  ConnectedNodes connected(quorum, timeout);
  auto answers = connected.held(connected.all(), wanted);
  std::vector<NodeHolding> out;
  for (std::size_t i = 0; i < answers.size(); ++i)
    out.push_back({quorum.links()[i]->node(), std::move(answers[i])});
  return out;
}

std::vector<NodeTaken> publish(NodeConnections& quorum, const std::vector<home::RosterNode>& nodes,
                               const attestation::Envelope& envelope, Milliseconds timeout) {
  std::vector<nodes::Node> asked;
  asked.reserve(nodes.size());
  for (const home::RosterNode& node : nodes) asked.push_back({node.name, node.identity});
  auto answers = ConnectedNodes(quorum, timeout).publish(asked, envelope);
  std::vector<NodeTaken> out;
  for (std::size_t i = 0; i < answers.size(); ++i) out.push_back({nodes[i], std::move(answers[i])});
  return out;
}

}  // namespace quorate::driver
