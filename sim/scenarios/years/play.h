// The workload `years`: months pass between the cluster's moments, and all nodes prune, erase and
// archive. One of them also lives through these scenes:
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
// Its limits:
//
// - Requesters choose a quarter of the serials, from only 12. Derived serials never meet, so the
//   oracle asks the store whether they are still taken.
// - No older release runs between a downgrade and the next start. The tests in `tests/lifecycle` do
//   that.
// - The oracle checks that no statement is erased too early, but not that each is erased in time.

#pragma once

#include "sim/scenarios/cluster.h"
#include "sim/scenarios/swept.h"

namespace quorate::sim::years {

std::unique_ptr<Workload> make_workload(Cluster& cluster);

enum class Swept {
  archive,    // 12 days in which rows are pruned, a segment is moved, and its texts are erased
  migration,  // a downgrade, the start that migrates again, and the pruning of the old tables
};
SweptRun run_swept(Swept scenario, Seed seed, const std::optional<CrashPoint>& point);

}  // namespace quorate::sim::years
