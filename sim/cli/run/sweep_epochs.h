// Sweeps over the ceremonies that change a root, on the hosts and the network of a run, with all its
// promises. Signatures are asked for all the while. Crash points are, of every node, each operation of
// its disk, the moments before and after each write to its token, and each answer to a ceremony's step
// before it leaves; and each step of the leader.
//
// The same command is given again after the crash, and must finish. No request may fail when it is
// made a second time.

#pragma once

#include "sim/cli/run/sweep.h"
#include "sim/scenarios/operators/change.h"

namespace quorate::sim {

struct SweptChanges {
  std::uint16_t threshold;
  std::size_t members;
  std::size_t machines;
  std::vector<Change> changes;  // one after the other
};

SweptRun run_swept_changes(const SweptChanges& what, Seed seed,
                           const std::optional<CrashPoint>& point);

}  // namespace quorate::sim
