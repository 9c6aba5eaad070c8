// What comes to the nodes of a run beside requests and attacks: whoever carries their checkpoints
// to each other, leaves ceremonies half made, brings what strangers signed, or owns a copy of a
// machine's memory. The nodes know the client that it comes through.

#pragma once

#include <memory>
#include <vector>

#include "client/audit/pull.h"
#include "sim/scenarios/adversary/rogue_client.h"
#include "sim/scenarios/gateway/gateway.h"
#include "sim/scenarios/oracle/promises.h"

namespace quorate::sim {

class Visits {
 public:
  Visits(RogueClient& client, Promises& promises, std::vector<NodeHost*> nodes)
      : client_(client), promises_(promises), nodes_(std::move(nodes)) {}

  // Has each node cosign the checkpoint of the one so many places before it. P11: no honest node
  // contradicts what it showed before, or shows less.
  void carry_checkpoints(std::size_t indexes);
  // Opens these ceremonies at all members, and never comes back.
  void leave_ceremonies(const std::vector<ceremony::Plan>& plans);
  // A request that nobody's key signed, again and again within a minute.
  void bring_again(std::size_t node, const Request& request, std::size_t times);
  // The node's memory is copied, and brought back after a while: what its nonces signed meanwhile
  // is asked for once more.
  void sign_across_a_resume(std::size_t node, Time time, const std::vector<Request>& approved);

 private:
  struct Carried;
  audit::Node known(std::size_t node) const;
  void show(const std::shared_ptr<Carried>& carried);
  void prove(const std::shared_ptr<Carried>& carried, std::uint64_t from);
  void found(const Carried& carried, const audit::Finding& finding);

  RogueClient& client_;
  Promises& promises_;
  std::vector<NodeHost*> nodes_;
};

// P12: a gateway that wants several roots to vouch, beside the quorum of a run. Its roots
// and callers are its own, so nothing else hangs on it, and it leaves no mark in the trace.

class Doorstep {
 public:
  Doorstep(World& world, Promises& promises);

  // Several people come at each of some moments of this time.
  void plan(Time base, Time length);

 private:
  void let_one_call();

  World& world_;
  Promises& promises_;
  Gateway gateway_;
  SlowGateway second_;
  Callers callers_;
};

}  // namespace quorate::sim
