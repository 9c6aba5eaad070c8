// What one seed makes of a run: who takes part, what is asked for, what goes wrong and when. All of
// it is drawn before the run begins, each kind of thing from a stream of its own, and everything
// has a name; so a run can be repeated without one of them, and nothing else changes.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "sim/scenarios/operators/change.h"
#include "sim/world/queue.h"
#include "sim/world/stream.h"

namespace quorate::sim {

// Everything that goes wrong in runs: how often, and for how long. What a kind does to the hosts
// stands in chaos.cpp, by its name; what a disk, a token or the network can suffer, in their
// modules.

struct FaultKind {
  const char* name;
  const char* about;    // for people
  bool is_destructive;  // on in one run of four, otherwise of two
  std::size_t most;     // of a run
  Time longest;         // how long one lasts at the most
  std::uint64_t value_from, value_to;
};

std::span<const FaultKind> fault_kinds();

// One thing that goes wrong. `node` is a place in the list of nodes.
struct Fault {
  std::string id;  // `power-cut#3`
  std::string kind;
  Time at = 0;
  Time lasts = 0;
  std::size_t node = 0;
  std::uint64_t value = 0;  // what else the kind needs: a mode, a rate, milliseconds
};

enum class Wanted {
  file,
  certificate,
  release,              // needs an approval, and has it
  without_approval,     // lacks it
  from_unknown_person,  // whom no policy knows
  forbidden_principal,
  request_twice,  // the same request through two coordinators at once
  again,          // an earlier request as it was, though its time may be over
  of_approvals_for_another,
};

struct Call {
  std::string id;  // `request#17`
  Time at = 0;
  std::size_t client = 0;
  Wanted wanted = Wanted::file;
  bool keeps_pairs = false;
};

// By the adversary's client.
struct Attack {
  std::string id;  // `attack#2`
  Time at = 0;
  std::string strategy;
};

// One step of a workload, which draws the rest when it begins.
struct Scene {
  std::string id;  // `acme#2`
  std::string workload;
  Time at = 0;  // or later, if the one before still lasts
};

struct RunPlan {
  Seed seed = 0;
  std::size_t nodes = 0;
  std::size_t threshold = 0;
  std::size_t clients = 0;
  std::size_t liars = 0;                // nodes 0 .. liars - 1 are the adversary's
  std::vector<std::string> strategies;  // of the liars
  std::vector<Attack> attacks;
  Time length = 0;  // of the chaos; then everything heals
  std::vector<Call> calls;
  std::vector<Time> ceremonies;  // further roots are made then, under load
  std::vector<Fault> faults;
  bool is_interior_chaos = false;  // QUORATE_SOMETIMES
  // It has one root that is made, and one that may be imported; and their epochs change.
  bool has_epochs = false;
  std::vector<Change> changes;
  // Its first root, and those of `ceremonies`, are RSA: rsa_roots.h.
  bool has_rsa = false;
  std::set<std::string>
      workloads;  // workloads.h. With any, it has epochs too, if perhaps no changes
  std::vector<Scene> scenes;
  std::vector<Time> moments;

  bool is_mixed() const { return !workloads.empty(); }
  // With those that are no members at first.
  std::size_t machines() const { return nodes + (has_epochs ? 2 : 0); }

  // The adversary has so many nodes that without them nobody signs. Then only safety is promised.
  bool can_be_stopped() const { return liars > nodes - threshold; }
};

// What is taken away from a plan, and what is set by hand. The empty one changes nothing.
struct Overrides {
  std::optional<std::size_t> nodes, threshold, clients, liars, requests;
  std::optional<Time> length;
  std::optional<std::set<std::string>> keep_faults;  // ids; without: all
  std::optional<std::set<std::string>> keep_calls;
  std::set<std::string> without_kinds;  // of faults
  std::optional<std::vector<std::string>> strategies;
  std::optional<std::set<std::string>> keep_attacks;
  std::optional<bool> ceremonies;
  std::optional<bool> interior_chaos;
  // Without: as the seed draws; but a plan that lists its faults has none that it does not name.
  std::optional<bool> epochs;
  std::optional<std::set<std::string>> keep_changes;
  std::optional<bool> rsa;  // without: as the seed draws, if it draws workloads
  std::optional<std::set<std::string>> workloads;  // without: as the seed draws
  std::set<std::string> with_workloads;            // beside those
  std::optional<std::set<std::string>> keep_scenes;

  friend bool operator==(const Overrides&, const Overrides&) = default;
};

// The same plan, with its workloads named: as a file needs them.
Overrides with_kinds_of(const RunPlan& plan, Overrides overrides);

// Everything that may go wrong stays within what is promised: of each root fewer than t nodes are
// the adversary's, and all others are well once all heals.
RunPlan draw_plan(Seed seed, const Overrides& overrides = {});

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

// Nodes, threshold and liars: never more of those than the quorum can spare.
void draw_quorum_with_epochs(RunPlan& plan, const Overrides& overrides);

}  // namespace quorate::sim
