#include "sim/scenarios/revocation/swept.h"

#include "sim/scenarios/revocation/keeper.h"
#include "sim/scenarios/revocation/settling.h"

namespace quorate::sim::lists {
namespace {

bool revoke_ann(Stage& stage, Home& home, Fate fate) {
  const std::uint64_t until = stage.cluster.now_s() + 30 * day_s;
  const Revoking what{first_lists, "keeper", {{statement::RevocationType::person, until, "ann"}}};
  return revoke(stage, home, what, std::move(fate)).problem.empty();
}

// Ann has a certificate. Before a reshare or repair she is revoked, and a name is released.
void prepare_for(SweptCommand command, Stage& stage, Home& home) {
  Cluster& cluster = stage.cluster;
  cluster.start_nodes();
  for (const char* root : {first_lists, tls_root, sums_root}) stage.create(root, {{0, 1, 2}, 2});
  bool is_ready = stage.fetch_certificate(home, "ann");
  if (command != SweptCommand::revoke)
    is_ready = is_ready && revoke_ann(stage, home, {}) && stage.release(home, "app");
  if (!is_ready) cluster.violate("P19", "a command fails without any fault");
  if (command != SweptCommand::repair || !is_ready) return;
  NodeHost& damaged = cluster.node(1);
  const ceremony::Id ceremony = line_at(cluster, home, 1, sums_root).value().life.ceremony;
  damaged.token.lose_key(custody::key_of_ceremony(custody::KeyKind::share, ceremony));
  damaged.crash(Cut::keep, true);
  damaged.start();
}

bool give(SweptCommand command, Stage& stage, Home& home, Fate fate) {
  if (command == SweptCommand::revoke) return revoke_ann(stage, home, std::move(fate));
  const RootHistory& history = stage.cluster.roots.at(sums_root);
  if (history.epochs.size() > 1 && !history.unfinished)
    return hand_over(stage.cluster, home, sums_root, std::move(fate));
  const Hosts members = command == SweptCommand::repair ? Hosts{0, 1, 2} : Hosts{2, 3, 4};
  return reshare(stage.cluster, home, sums_root, {members, 2}, std::move(fate));
}

}  // namespace

SweptRun run_swept(SweptCommand command, Seed seed, const std::optional<CrashPoint>& point) {
  begin_run(seed);
  Cluster cluster(seed, {.machines = place_of_command, .members = 3, .threshold = 2});
  Stage stage(cluster);
  Home home{"laptop"};
  Home other{"office"};
  prepare_for(command, stage, home);

  Fate fate;
  if (point && point->host == place_of_command) fate.dies = point->operation;
  const Crash crash(cluster.nodes, point);
  bool is_done = give(command, stage, home, std::move(fate));
  SweptRun out = crash.outcome();
  out.operations.push_back(home.last_steps);
  out.was_cut = out.was_cut || home.was_last_killed;

  // The kinds of cut mean nothing to a killed command, so they choose the home that goes on.
  const bool changes_home = point && point->cut != Cut::keep;
  if (!is_done && out.was_cut) is_done = give(command, stage, changes_home ? other : home, {});
  if (!is_done) cluster.violate("P19", "the command does not finish");
  cluster.wait_for_moment();
  stage.oracle.probe();
  check_lists_live(stage);
  return with_violations(out, cluster.observer.violations(), "P17");
}

}  // namespace quorate::sim::lists
