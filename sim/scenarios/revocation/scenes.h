// The workload `revocation`: an opening, some commands at random, and then the end, without faults.
// It revokes its own people, by name or by key, and those of the other workloads.
//
// Most ways to lose a revocation need three or four particular events in order, which chance alone
// would seldom bring together. So its first scene is one such sequence. In half of the runs those
// commands meet only the cluster's faults, on roots that are all 2 of the same 3. In the others the
// members are drawn, some thresholds are a minority, and the commands also meet these:
//
// - a kill: The command dies before some step. A list that it had signed may be published much
//   later, to some nodes.
// - an interruption: Between two steps, somebody else runs a whole command. That may be a rival
//   reshare.
// - absence: A command can't reach some nodes, or can't read their ledgers.
// - a hostile leader: It withholds a ceremony's certificate from some members, or skips the checks
//   before a reshare.
// - a stolen key: The adversary revokes with a keeper's key or the timer's.
// - a corrupt node: Its ledger gives one person's certificates to another. Its notes are empty, or
//   name the adversary's key as a revocation root.
// - wrong clocks: All clocks are 90 days ahead for one renewal.
//
// Its limits:
//
// - There are no drills or SSH certificates, so a KRL has only keys.
// - Nothing is demanded of a root after two of its reshares have both got a certificate.
// - Homes are in memory, and `client/operations` is not linked. A keeper learns a root's earlier
//   epochs from the cluster, and does not verify the ledgers that it pulls.

#pragma once

#include "sim/scenarios/cluster.h"
#include "sim/scenarios/swept.h"

namespace quorate::sim::lists {

std::unique_ptr<Workload> make_workload(Cluster& cluster);

// One command that is killed at a chosen step, or whose node loses power at a chosen operation.
// Given again, from the same home or an empty one, it must end with 0, and P17 to P19 must hold.

enum class SweptCommand { revoke, reshare, repair };

// The command's steps count as the operations of a sixth host.
inline constexpr std::size_t command_index = 5;

SweptRun run_swept(SweptCommand command, Seed seed, const std::optional<CrashPoint>& point);

}  // namespace quorate::sim::lists
