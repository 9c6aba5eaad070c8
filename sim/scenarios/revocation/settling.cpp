#include "sim/scenarios/revocation/settling.h"

#include <algorithm>

#include "sim/scenarios/revocation/keeper.h"

namespace quorate::sim::lists {
namespace {

// Several people, who need more room together than a list may have left beside its certificates.
std::string revoke_people(Stage& stage, const std::string& root) {
  Home home{"guest"};
  (void)stage.fetch_certificate(home, last_leaver);
  Revoking what{root};
  for (const char* who : {last_leaver, "first-contractor", "second-contractor", "third-contractor"})
    what.entries.push_back(
        {statement::RevocationType::person, stage.cluster.now_s() + 30 * day_s, who});
  Revoked revoked = revoke(stage, home, what);
  const auto& left_out = revoked.outcome.without_room;
  if (!left_out.empty() && std::ranges::all_of(left_out, revocation::is_certificate_entry)) {
    what.wants_batches = true;  // as the message says
    revoked = revoke(stage, home, what);
  }
  // Where nodes erase texts before certificates end, `revoke` can only say so.
  const auto lacks_no_ledger = [](const revocation::Gap& gap) { return gap.missing.empty(); };
  const bool is_erased =
      stage.cluster.node(0).machine().config.keep_texts_s != 0 &&
      revoked.outcome.shortfall() == revocation::Outcome::Shortfall::too_few_ledgers &&
      std::ranges::all_of(revoked.outcome.found.gaps, lacks_no_ledger);
  return is_erased ? "" : revoked.problem;
}

}  // namespace

std::string settle_roots(Stage& stage) {
  Home home{"desk"};
  std::string waiting;
  for (const auto& [root, history] : stage.cluster.roots) {
    if (history.retirement) stage.retire(home, root);
    if (std::string who = settle_root(stage.cluster, home, root); !who.empty()) waiting = who;
  }
  stage.oracle.probe();
  return waiting;
}

void check_lists_live(Stage& stage) {
  Cluster& cluster = stage.cluster;
  // Nobody repairs these roots, so a damaged member may be missed. So may a member of a fork.
  const bool is_promised =
      std::ranges::all_of(
          cluster.nodes,
          [](const NodeHost* node) { return node->is_honest() || node->behaviour() != nullptr; }) &&
      std::ranges::none_of(cluster.roots, [](const auto& one) { return one.second.has_forked; });
  const auto demand = [&](const std::string& what, const std::string& problem) {
    if (is_promised && !problem.empty()) cluster.violate("P19", what + problem);
  };
  cluster.falsify = {};
  stage.trust_all_lists();
  demand("", settle_roots(stage));
  std::string in_use;
  for (const std::string& root : stage.list_roots()) {
    if (cluster.roots.at(root).retirement) continue;
    if (in_use.empty()) in_use = root;
    Home home{"guest"};
    demand("root " + root + " can't renew: ", revoke(stage, home, {root}).problem);
  }
  demand("nobody can be revoked: ", revoke_people(stage, in_use));
}

}  // namespace quorate::sim::lists
