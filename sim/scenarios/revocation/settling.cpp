#include "sim/scenarios/revocation/settling.h"

#include <algorithm>

#include "sim/scenarios/revocation/keeper.h"
#include "sim/scenarios/revocation/operators.h"

namespace quorate::sim::lists {
namespace {

std::vector<std::string> list_root_names(const Quorum& quorum) {
  std::vector<std::string> names = {first_lists};
  if (quorum.roots.contains(second_lists)) names.emplace_back(second_lists);
  return names;
}

// To the members of both sides, oldest first.
void bring_certificates(Stage& stage, Home& home) {
  Command command(stage, home, {}, "bring all ceremony certificates");
  for (const auto& [root, history] : stage.quorum.roots) {
    for (std::size_t i = 1; i < history.epochs.size(); ++i) {
      for (const nodes::Node& one : command.all()) {
        if (history.epochs[i - 1].members.find(one.identity) != nullptr ||
            history.epochs[i].members.find(one.identity) != nullptr)
          (void)command.activate(one, history.certificates[i]);
      }
    }
  }
}

// Several people, who need more room together than a list may have left beside its certificates.
void check_revokes_people(Stage& stage) {
  Quorum& quorum = stage.quorum;
  Home home = Home::empty(quorum, "guest");
  (void)fetch_certificate(stage, home, last_leaver);
  Revoking what;
  for (const char* who : {last_leaver, "first-contractor", "second-contractor", "third-contractor"})
    what.entries.push_back({statement::RevocationType::person, quorum.now_s() + 30 * day_s, who});
  Revoked revoked = revoke(stage, home, what);
  const auto& left_out = revoked.outcome.without_room;
  if (!left_out.empty() && std::ranges::all_of(left_out, revocation::is_certificate_entry)) {
    what.wants_batches = true;  // as the message says
    revoked = revoke(stage, home, what);
  }
  if (!revoked.problem.empty()) quorum.violate("P19", "nobody can be revoked: " + revoked.problem);
}

}  // namespace

void trust_all_lists(Quorum& quorum) {
  std::vector<ssh::PublicKey> keys;
  for (const std::string& root : list_root_names(quorum))
    keys.push_back(quorum.roots.at(root).epochs.front().public_key());
  quorum.say("world", "every operator runs `quorate-node list trust`");
  for (Host host = 0; host < machine_count; ++host) quorum.restart(host, keys);
}

std::string settle_roots(Stage& stage) {
  Quorum& quorum = stage.quorum;
  Home home = Home::empty(quorum, "desk");
  bring_certificates(stage, home);
  std::string waiting;
  for (const auto& [root, history] : quorum.roots) {
    if (history.retirement) (void)retire(stage, home, root);
    if (history.epochs.size() == 1) continue;
    (void)hand_over(stage, home, root);
    for (const ceremony::Member& member : history.epochs.back().members.members) {
      const Host host = quorum.host_of(member.identity);
      const std::optional<node::RootLine> line = quorum.line_at(host, root);
      if (!line || line->record != encode(history.epochs.back()) || !line->life.handovers.empty())
        waiting = quorum.name_of(host) + " still waits with root " + root;
    }
  }
  stage.oracle.probe();
  return waiting;
}

void check_lists_live(Stage& stage) {
  Quorum& quorum = stage.quorum;
  if (quorum.is_broken()) return;
  quorum.say("world", "all faults end");
  quorum.end_false_notes();
  trust_all_lists(quorum);
  if (const std::string waiting = settle_roots(stage); !waiting.empty())
    quorum.violate("P19", waiting);
  for (const std::string& root : list_root_names(quorum)) {
    if (quorum.is_broken()) return;
    Home home = Home::empty(quorum, "guest");
    const std::string problem = revoke(stage, home, {root}).problem;
    if (!problem.empty()) quorum.violate("P19", "root " + root + " can't renew: " + problem);
  }
  if (!quorum.is_broken()) check_revokes_people(stage);
}

}  // namespace quorate::sim::lists
