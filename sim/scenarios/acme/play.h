// One run for a seed. Subscribers order from the real front end, while its power and the nodes' fails and
// the thief attacks. Then the front end loses its power once more, and must still know every order and
// revocation request.

#pragma once

#include "sim/scenarios/acme/scene.h"

namespace quorate::sim::orders {

struct Played {
  Tally tally;
  std::uint64_t events;
  Time length;
  std::size_t nodes;
};

// After begin_run(seed).
Played play(Seed seed, Trace& trace);

}  // namespace quorate::sim::orders
