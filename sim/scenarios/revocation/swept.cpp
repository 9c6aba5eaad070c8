#include "sim/scenarios/revocation/swept.h"

#include "sim/scenarios/revocation/keeper.h"
#include "sim/scenarios/revocation/operators.h"
#include "sim/scenarios/revocation/settling.h"

namespace quorate::sim::lists {
namespace {

class SweptScript {
 public:
  SweptScript(SweptCommand command, Stage& stage)
      : command_(command), stage_(stage), quorum_(stage.quorum) {}

  // Alice has a certificate. Before a reshare or repair she is revoked, and a name is released.
  void prepare(Home& home) {
    bool is_ready = fetch_certificate(stage_, home, "alice");
    if (command_ != SweptCommand::revoke)
      is_ready = is_ready && revoke_alice(home, {}) && release(stage_, home, "app");
    if (!is_ready) quorum_.violate("P19", "a command fails without any fault");
    if (command_ != SweptCommand::repair) return;
    const auto line = quorum_.line_at(damaged, sums_root);
    quorum_.token(damaged).lose_key(
        custody::key_of_ceremony(custody::KeyKind::share, line.value().life.ceremony));
    quorum_.restart(damaged);
  }

  bool give(Home& home, Fate fate) {
    if (command_ == SweptCommand::revoke) return revoke_alice(home, std::move(fate));
    const RootHistory& history = quorum_.roots.at(sums_root);
    if (history.epochs.size() > 1 && !history.unfinished)
      return hand_over(stage_, home, sums_root, std::move(fate));
    const Hosts members = command_ == SweptCommand::repair ? Hosts{0, 1, 2} : Hosts{2, 3, 4};
    return reshare(stage_, home, sums_root, members, std::move(fate));
  }

 private:
  static constexpr Host damaged = 1;

  bool revoke_alice(Home& home, Fate fate) {
    const Revoking what{
        first_lists,
        "keeper",
        {{statement::RevocationType::person, quorum_.now_s() + 30 * day_s, "alice"}}};
    return revoke(stage_, home, what, std::move(fate)).problem.empty();
  }

  SweptCommand command_;
  Stage& stage_;
  Quorum& quorum_;
};

}  // namespace

Swept run_swept(SweptCommand command, Seed seed, const std::optional<Interruption>& interruption) {
  Trace trace;
  Stage stage(seed, trace, std::nullopt);
  Quorum& quorum = stage.quorum;
  for (const char* root : {first_lists, tls_root, sums_root}) create_root(stage, root, {0, 1, 2});
  Home home = Home::empty(quorum, "laptop");
  Home other = Home::empty(quorum, "office");
  SweptScript script(command, stage);
  script.prepare(home);

  Fate fate;
  if (interruption && interruption->place == place_of_command) {
    fate.dies = interruption->operation;
  } else if (interruption) {
    quorum.crash_within(interruption->place, interruption->operation, interruption->cut);
  }
  std::vector<std::uint64_t> operations;
  for (Host host = 0; host < machine_count; ++host)
    operations.push_back(quorum.disk(host).operations());
  bool is_done = script.give(home, std::move(fate));
  for (Host host = 0; host < machine_count; ++host)
    operations[host] = quorum.disk(host).operations() - operations[host];
  operations.push_back(stage.last_steps);
  const bool was_interrupted = stage.was_last_killed || quorum.tally.crashes > 0;

  // The kinds of cut mean nothing to a killed command, so they choose the home that goes on.
  const bool changes_home = interruption && interruption->cut != Cut::keep;
  if (!is_done && was_interrupted) is_done = script.give(changes_home ? other : home, {});
  if (!is_done) quorum.violate("P19", "the command does not finish");
  stage.oracle.probe();
  check_lists_live(stage);
  return {std::move(operations), was_interrupted, quorum.tally.broken};
}

}  // namespace quorate::sim::lists
