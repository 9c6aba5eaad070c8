// The runs of one node over years: a random one for each seed, and two fixed ones for sweeps.

#pragma once

#include "sim/scenarios/years/life.h"

namespace quorate::sim::years {

struct Played {
  Tally tally;
  std::vector<Breach> breaches;  // the run ends with the first
  Time length;
  std::uint64_t operations = 0;  // of the disk, in the part that is swept
  bool was_cut = false;          // there
};

// After begin_run(seed).
Played play(Seed seed, Trace& trace);

enum class Swept {
  archive,    // 12 days in which rows are pruned, a segment is moved, and its texts are erased
  migration,  // a downgrade, the start that migrates again, and the pruning of the old tables
};
// After begin_run(seed). The power fails at that operation of the disk, from 1; 0: never.
Played play_swept(Swept what, Seed seed, std::uint64_t operation, Cut cut);

}  // namespace quorate::sim::years
