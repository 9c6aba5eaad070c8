// The workload `replicas`: one node of the cluster runs on several machines. All other workloads
// reach it through a load balancer, and this one asks its replicas one by one.
//
// What goes wrong beside the cluster's faults:
//
// - a kill: It comes at any of those points within a turn or a start, also between a commit and the
//   proof file. Or the power fails at an operation of the replica's disk.
// - an ambush: A replica dies, or the server fails over, within a turn of any workload or of the
// maintenance. - a freeze: The others find the lock taken. Mostly the server then ends the
// connection, and the
//   others work, restart or fail over before the replica wakes.
// - a lost connection: A commit may stand and be reported as failed.
// - a failed sync: The proof file can't be written once or twice.
// - cancelled waits: Commits are visible, reported as failed, and not on the standby. Other
//   replicas are asked what they see. Then the standby may be promoted.
// - an outage: The server stops and starts again, perhaps while a replica is down.
// - a lagging standby, an old dump: A copy that may lack commits becomes the primary. The replica
//   that knows the most may be down. Some replicas may still reach the old primary, and may change
//   between the two.
// - a lost replica: It alone knows its last verdict. The operator runs `database accept`. Then it
//   comes back after all, or a new machine takes its name.
// - a new replica: It joins under any of the faults of a replica, and a failover may lose its row.
// - restarts: The replicas stop and start one after the other, as in an upgrade.
// - another policy: One replica reloads, or restarts with, a policy that dismisses or admits a
//   person.
// - a wrong clock: One replica's clock is off by up to 50 s, or by 10 minutes to 30 days.
//
// What the oracle checks:
//
// - P3, P11: All checkpoints and receipts lie on one ledger. None shows less than had been shown
//   when its ask was made. At the end the auditor's check of that ledger finds nothing.
// - P6, P23: No step of a ceremony is answered with two different
//   messages, and no serial is in two certificates.
// - P1, P7, P17: Once one replica has confirmed a policy, an epoch or a list, no replica signs
//   against it.
// - P24: The replicas together exceed no rate limit. No row changes outside of a transaction or
//   without the lock.
//
// Its limits:
//
// - It runs SQLite's dialect, so it checks neither PostgreSQL's driver nor its SQL. The tests in
//   `tests/replicas` use a real server.
// - A replica is never interrupted while it looks at a row of a query.
// - The HSM has at most one key of a name. A real one may have two, if two replicas make it at
//   once.
// - The operator strikes off a replica only at a server that has lost nothing, and no server comes
//   back from a snapshot of its whole machine.

#pragma once

#include "sim/scenarios/cluster.h"

namespace quorate::sim::replicated {

std::unique_ptr<Workload> make_workload(Cluster& cluster);

}  // namespace quorate::sim::replicated
