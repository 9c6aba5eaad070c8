// The workload `people`: people's commands, operators' decisions and moves, in a random order. At
// the end every operator admits everybody, and all must be served.
//
// What goes wrong beside the cluster's faults:
//
// - operators out of step: Each admits or dismisses a person, or guests, at another time. Some
//   never do.
// - a move: A node gets another address. A client reaches it only when its roster has learned that.
// - a replacement: Both roots are reshared, and a spare machine takes a member's place.
// - a greedy requester: The request gets the requester's own approval, and those that only one node
//   has.
//
// Up to t - 1 operators are hostile. They admit everybody, ask for no approvals, and let the wrong
// group log in. In each command they all tell the same lie, or refuse, or answer correctly.
//
// Its limits:
//
// - Clients learn the newest epochs from the simulator.
// - One honest member never moves or leaves, so every client can reach somebody.
// - The provider's key is pinned, and there is no browser. Groups are fixed, and a file needs one
//   approval.
// - `client/operations` is not linked. Cards, pending requests and offers do not pass through the
// wire's
//   codecs.
// - The oracle does not check votes in a roster, or which nodes it retires.

#pragma once

#include "sim/scenarios/cluster.h"
#include "sim/scenarios/people/staff.h"

namespace quorate::sim::staff {

std::unique_ptr<Workload> make_workload(Cluster& cluster);

// What hostile nodes make of their cores' answers: forged cards, pending requests and offers of a
// login. They all tell the same lie, since a client counts how many agree.

class Forger {
 public:
  explicit Forger(Staff& staff)
      : staff_(staff), cluster_(staff.cluster), stream_(staff.cluster.seed, "people/lies") {}

  // Before each command.
  void choose_lie();
  void falsify(Host host, const node::Call& call, node::Answer& answer);

 private:
  enum class Lie { none, silence, rosy, gloomy };

  void forge_cards(Host host, node::Description& description);
  void forge_offers(std::vector<wire::Login>& offers) const;
  std::vector<wire::PendingRequest> forged_requests(const node::InboxCall& call);

  Staff& staff_;
  Cluster& cluster_;
  Stream stream_;
  Lie lie_ = Lie::none;
  std::map<signing::PendingId, statement::Request> requests_;  // that were brought to any of them
};

}  // namespace quorate::sim::staff
