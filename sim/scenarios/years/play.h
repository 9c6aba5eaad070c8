// The runs of one node over years: a random one for each seed, and two fixed ones for sweeps.
//
// The faults:
//
// - a clock ahead: The clock is up to 400 days ahead for some hours. Then a living request comes
//   again.
// - a clock set back: The node restarts with its clock inside the window of a pruned request, which
//   comes again.
// - a vouched clock ahead: The operator vouches for a clock that is up to 400 days ahead, so living
//   requests are pruned. Then the clock is set right, and one comes again.
// - any wrong clock: The node signs and stops with a wrong clock, and starts with that or the right
//   one.
// - a long stop: The node is down for up to 30 days, so its horizon is behind afterwards.
// - a failed commit: The disk is full, or a sync fails. The same request comes again, without a
//   restart.
// - a failed emptying: A sync fails while the log is emptied, and perhaps the next two as well.
// - a power cut: It comes at any disk operation, and often just after a write to the archive. A
//   sync may fail there instead.
// - a downgrade: The operator runs `database downgrade`, and the next start migrates again. The
//   power may fail in either.
// - a missing segment: A file of the archive is away for a while. The node must go on signing.
//
// `--accept-clock` excuses only the requests that were approved before it: they may be charged
// again, and their serials may be free.
//
// The limits of these runs:
//
// - The root's other member only gives a commitment, so a partial counts as a certificate. There is
//   no network and no adversary, and the policy never changes.
// - Requesters choose a quarter of the serials, from only 12. Derived serials never meet, so the
//   oracle asks the store whether they are still taken.
// - No older release runs between a downgrade and the next start. The tests in `tests/lifecycle` do
//   that.
// - The oracle checks that no statement is erased too early, but not that each is erased in time.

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
