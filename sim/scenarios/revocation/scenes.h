// One run for a seed: an opening, some commands at random, and then settling.h.
//
// Most ways to lose a revocation need three or four particular events in order, which chance alone
// would seldom bring together. So each run opens with one such sequence. In half of the runs it is
// played in peace, on roots that are all 2 of the same 3. In the others the members are drawn, and
// its commands meet faults as all later ones do.
//
// A list is full after about 15 certificates. The faults:
//
// - a kill: The command dies before some step. A list that it had signed may be published much
//   later, to some nodes.
// - an interruption: Between two steps, somebody else runs a whole command.
// - a power cut: A node loses power at a disk operation, and starts again.
// - absence: A command can't reach some nodes, or can't read their ledgers.
// - a hostile leader: It withholds a ceremony's certificate from some members, or skips the checks
//   before a reshare.
// - a stolen key: The adversary revokes with a keeper's key or the timer's.
// - a corrupt node: Its ledger gives one person's certificates to another. Its notes are empty, or
//   name the adversary's key as a revocation root.
// - wrong clocks: All clocks are 60 days ahead for one renewal.
//
// The limits of these runs:
//
// - Thresholds are majorities, and at most one node is corrupt. Its core signs honestly; only the
//   oracle counts it.
// - There are no rival reshares, drills, bundles, SSH certificates or KRLs.
// - Homes are in memory, and `client/operations` is not linked. A keeper learns a root's earlier
//   epochs from the oracle, and does not verify the ledgers that it pulls. Operators learn the
//   newest epoch and an unfinished proposal that way.

#pragma once

#include "sim/scenarios/revocation/quorum.h"

namespace quorate::sim::lists {

struct Played {
  Tally tally;
  Time length;
  std::size_t roots;
};

// After begin_run(seed).
Played play(Seed seed, Trace& trace);

}  // namespace quorate::sim::lists
