// P12: a gateway that wants several roots to vouch, beside the quorum of a run. Its roots
// and callers are its own, so nothing else hangs on it, and it leaves no mark in the trace.

#pragma once

#include "sim/scenarios/gateway/callers.h"
#include "sim/scenarios/gateway/gateway.h"
#include "sim/scenarios/oracle/promises.h"

namespace quorate::sim {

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
