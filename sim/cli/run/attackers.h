// The adversary's part of a plan: its nodes play false from the chaos on, its client attacks at the
// plan's times, and at the end it makes what can be made of all that it saw.

#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "sim/cli/run/plan.h"
#include "sim/scenarios/adversary/liar.h"
#include "sim/scenarios/adversary/rogue_client.h"
#include "sim/scenarios/cluster.h"

namespace quorate::sim {

class Attackers {
 public:
  Attackers(const RunPlan& plan, World& world, const std::vector<NodeHost*>& nodes,
            const std::vector<RosterLine>& roster);

  // Nodes turn, and attacks are planned; `orders` is asked for at each.
  void begin(Time base, const std::function<Orders()>& orders);
  // The adversary breaks into one more node: Adversary::take_over().
  void take_over(NodeHost& node, std::set<layout::Hash> destroyed = {});
  // What nobody keeps, nearly as often in a minute as a node lets one client publish.
  void publish_often(std::size_t node);
  // What was made up, held against the promises.
  void conclude(const std::vector<NodeHost*>& nodes, EpochPromises& promises);
  std::vector<ed25519::Point> identities() const;
  RogueClient& client() { return client_; }

 private:
  const RunPlan& plan_;
  World& world_;
  Adversary adversary_;
  RogueClient client_;
  std::vector<NodeHost*> liars_;
  std::vector<std::unique_ptr<Behaviour>> behaviours_;
};

}  // namespace quorate::sim
