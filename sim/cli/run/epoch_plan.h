// What draw_plan() does otherwise for a run in which epochs change. The module's own.
//
// Such a run has one root, two spare machines, and two to five changes (sim/scenarios/operators):
//
// - refresh, timed refresh: The shares are refreshed, with the administrators' signature or by
//   `refresh_every`.
// - reshare: Members join and leave, and the threshold changes by at most one.
// - eviction: A reshare removes the adversary's nodes. The adversary then breaks into others, again
//   up to t - 1.
// - repair: An HSM loses a share key, or a database is restored from an old backup. A reshare to
//   the same members follows.
// - import: A key's holder deals a second root, destroys the key once that is allowed, and
//   refreshes.
// - drill, take back, retire: The root is turned off for a while, or for good.
//
// A third of the leaders are killed at some step. A quarter of the changes have a second leader,
// with the same proposal or a competing one. In a quarter, the operators accept late. Each command
// is tried three times. 40% of the faults and 60% of the requests are timed to coincide with a
// change. Each client follows the root from the epoch that it pinned.
//
// When all faults have ended, three things are checked in order:
//
// 1. Each root must sign, before any operator helps.
// 2. A client takes ceremony certificates to the nodes that are behind. Every undamaged member must
//   then have its share.
// 3. A reshare repairs the damaged members and evicts the adversary's. It must succeed, whatever
//   those do.
//
// The simulated operators stay within these limits:
//
// - In every set of members, at most t - 1, and at most n - t, are corrupt or were ever damaged. No
//   damage destroys the only copy of a ceremony certificate.
// - They learn the newest epoch from the oracle. The commands in `client/cli` and their files are
//   not simulated.
// - A restored database does not know the share keys that its HSM made after the backup. If the
//   node was repaired before it saw the certificate of such an epoch, the operators bring it that
//   certificate afterwards. No `quorate` command does this.
// - If a restored node refuses the certificate that left it out, because it knows too few of the
//   dealers, the operators make it a member again.

#pragma once

#include "sim/cli/run/plan.h"

namespace quorate::sim {

// Nodes, threshold and liars: never more of those than the quorum can spare.
void draw_quorum_with_epochs(RunPlan& plan, const Overrides& overrides);

// Changes and attacks. A ceremony takes a tenth of a second in a run of hours, so some of the plan's
// faults and requests are moved into one.
void add_changes(RunPlan& plan, const Overrides& overrides);

}  // namespace quorate::sim
