#include "client/rpc/connected_nodes.h"

#include "client/rpc/round.h"

namespace quorate::driver {

std::vector<nodes::Node> ConnectedNodes::all() const {
  std::vector<nodes::Node> all;
  for (const auto& link : quorum_.links())
    all.push_back({link->node().name, link->node().identity});
  return all;
}

std::vector<NodeDescription> ConnectedNodes::describe() {
  wire::v1::Ask message;
  message.mutable_describe();
  return descriptions(quorum_, ask(all(), message));
}

ConnectedNodes::Answers ConnectedNodes::carry(std::span<const nodes::Node> asked,
                                              const wire::v1::Ask& ask) {
  std::vector<Question> questions;
  for (const nodes::Node& node : asked) questions.push_back({quorum_.find(node.identity), ask});
  return ask_all(quorum_, std::move(questions), timeout_, WaitPolicy::first_failure, enough_);
}

nodes::Survey survey_of(std::vector<ceremony::EpochRecord> roots,
                        const std::vector<NodeDescription>& answers) {
  nodes::Survey survey{std::move(roots), {}};
  for (const auto& [node, description] : answers) {
    nodes::Surveyed& said = survey.nodes.emplace_back(nodes::Surveyed{{node.name, node.identity}});
    if (!description) {
      said.problem = description.error();
      continue;
    }
    said.has_revocation = description->features.contains(layout::revocation_feature);
    said.has_batches = description->features.contains(layout::batches_feature);
    said.overlooks_addresses = description->details && !description->details->logins.empty() &&
                               !description->features.contains(layout::addresses_feature);
    for (const DescribedRoot& root : description->roots)
      said.roots.push_back({root.record, root.state, root.life.handovers});
  }
  return survey;
}

}  // namespace quorate::driver
