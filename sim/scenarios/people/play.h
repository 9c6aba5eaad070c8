// One run for a seed. People's commands, operators' decisions, moves and power cuts come in a random
// order. Then all faults end, every operator admits everybody, and all must be served.
//
// The faults:
//
// - operators out of step: Each admits or dismisses a person, or guests, at another time. Some
//   never do.
// - a power cut: A node loses power, between two asks or at a disk operation. It stays down for a
//   while.
// - a move: A node gets another address. A client reaches it only when its roster has learned that.
// - a replacement: Both roots are reshared, and a spare machine takes a member's place.
// - a greedy requester: The request gets the requester's own approval, and those that only one node
//   has.
//
// Up to t - 1 operators are hostile. They admit everybody, ask for no approvals, and let the wrong
// group log in. In each command they all tell the same lie, or refuse, or answer correctly.
//
// The limits of these runs:
//
// - Clients learn the newest epochs from the simulator. Reshares meet no fault, and have no
//   hand-over.
// - One honest member never moves or leaves, so every client can reach somebody.
// - The provider's key is pinned, and there is no browser. Groups are fixed, and a file needs one
//   approval.
// - `client/operations` is not linked. Cards, letters and offers do not pass through the wire's
//   codecs.
// - The oracle does not check votes in a roster, or which nodes it retires.
// - No bug is planted for these runs. Tests in `tests/sim/scenarios/people` show that the oracle
//   sees each kind of violation.

#pragma once

#include "sim/scenarios/people/quorum.h"

namespace quorate::sim::staff {

struct Played {
  Tally tally;
  std::vector<Breach> breaches;  // the run ends with the command in which the first came
  Time length;
  std::size_t nodes;
};

// After begin_run(seed).
Played play(Seed seed, Trace& trace);

}  // namespace quorate::sim::staff
