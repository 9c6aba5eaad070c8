#include "sim/cli/run/epoch_plan.h"

#include <algorithm>
#include <array>

#include "sim/scenarios/adversary/liar.h"
#include "sim/scenarios/adversary/rogue_client.h"

namespace quorate::sim {
namespace {

constexpr Time ceremony_time = 160 * millisecond;

template <typename List>
auto one_of(Stream& stream, const List& list) {
  return list[stream.below(list.size())];
}

std::vector<Change> draw_changes(const RunPlan& plan) {
  using Kind = Change::Kind;
  constexpr std::array kinds = {Kind::refresh,  Kind::refresh,  Kind::timed_refresh, Kind::reshare,
                                Kind::reshare,  Kind::eviction, Kind::eviction,      Kind::repair,
                                Kind::restore,  Kind::import,   Kind::import,        Kind::drill,
                                Kind::take_back};
  constexpr std::size_t with_new_shares = 11;  // of these, and the first of a run is one
  Stream stream(plan.seed, "plan/changes");
  std::vector<Time> times(stream.between(2, 5));
  for (Time& at : times) at = stream.below(1U << 20) * (plan.length >> 20);
  std::ranges::sort(times);
  std::vector<Change> changes;
  for (const Time at : times) {
    Change change{"change#" + std::to_string(changes.size()), at,
                  kinds.at(stream.below(changes.empty() ? with_new_shares : kinds.size()))};
    if (stream.chance(one_in(4))) {
      change.rival =
          one_of(stream, std::array{Change::Rival::same_proposal, Change::Rival::own_proposal});
    }
    if (stream.chance(one_in(3))) change.dies_at = stream.between(1, 26);
    if (stream.chance(one_in(4))) change.words_after = stream.log_uniform(millisecond, 5 * second);
    change.pause = stream.log_uniform(500 * millisecond, 20 * minute);
    changes.push_back(std::move(change));
  }
  if (stream.chance(one_in(6))) changes.back().kind = Kind::retire;
  return changes;
}

void add_epoch_attacks(RunPlan& plan, const std::vector<Change>& changes,
                       const Overrides& overrides) {
  std::vector<Strategy> ways = epoch_client_strategies();
  ways.push_back(*strategy_named("resurrect"));
  if (plan.has_rsa) ways = rsa_client_strategies();
  Stream stream(plan.seed, "plan/epoch attacks");
  const std::uint64_t count = stream.below(4);
  for (std::uint64_t k = 0; k < count; ++k) {
    Attack attack{"attack#" + std::to_string(k), stream.below(1U << 20) * (plan.length >> 20),
                  std::string(one_of(stream, ways).name)};
    if (stream.chance(one_in(3)) || attack.strategy == "mix-epochs")
      attack.at = one_of(stream, changes).at;
    if (!overrides.keep_attacks || overrides.keep_attacks->contains(attack.id))
      plan.attacks.push_back(std::move(attack));
  }
}

}  // namespace

void draw_quorum_with_epochs(RunPlan& plan, const Overrides& overrides) {
  constexpr std::array<std::pair<std::size_t, std::size_t>, 8> shapes = {
      {{2, 2}, {2, 3}, {2, 3}, {2, 3}, {2, 4}, {3, 4}, {3, 5}, {3, 5}}};
  Stream stream(plan.seed, "plan/epoch quorum");
  const auto [threshold, nodes] = one_of(stream, shapes);
  plan.has_epochs = true;
  plan.nodes = overrides.nodes.value_or(nodes);
  plan.threshold = std::min(overrides.threshold.value_or(threshold), plan.nodes);
  const std::size_t liars = one_of(stream, std::array<std::size_t, 4>{0, 0, 1, 2});
  plan.liars =
      std::min({overrides.liars.value_or(liars), plan.threshold - 1, plan.nodes - plan.threshold});
  std::vector<Strategy> in_ceremonies = node_strategies();
  std::erase_if(in_ceremonies, [](const Strategy& one) { return one.stage != Stage::ceremony; });
  const std::array lists = {epoch_member_strategies(), epoch_member_strategies(), in_ceremonies,
                            node_strategies()};
  for (std::size_t i = 0; i < 4; ++i) {
    const std::vector<Strategy> list = plan.has_rsa ? lies_about_rsa() : one_of(stream, lists);
    plan.strategies.emplace_back(one_of(stream, list).name);
  }
  if (overrides.strategies) plan.strategies = *overrides.strategies;
  if (plan.strategies.empty()) plan.liars = 0;
}

void add_changes(RunPlan& plan, const Overrides& overrides) {
  // All are drawn, so that nothing moves when one is left out.
  const std::vector<Change> changes = draw_changes(plan);
  for (const Change& change : changes) {
    if (!overrides.keep_changes || overrides.keep_changes->contains(change.id))
      plan.changes.push_back(change);
  }
  add_epoch_attacks(plan, changes, overrides);

  // Backups are restored by the operators, who count them; the others are load, and touch no epoch.
  constexpr std::array left_out = {"disk-back", "left-ceremonies", "strangers", "load-spike"};
  std::erase_if(plan.faults, [&](const Fault& fault) {
    return std::ranges::count(left_out, fault.kind) > 0 ||
           Stream(plan.seed, "plan/thinned/" + fault.kind).chance(percent(50));
  });
  const auto aim = [&](const std::string& id, Chance chance, Time& at) {
    Stream stream(plan.seed, "plan/aim/" + id);
    if (!stream.chance(chance)) return;
    at = one_of(stream, changes).at;
    at += stream.below(stream.chance(one_in(4)) ? 10 * second : ceremony_time);
  };
  for (Fault& fault : plan.faults) aim(fault.id, percent(40), fault.at);
  for (Ask& ask : plan.asks) aim(ask.id, percent(60), ask.at);
}

}  // namespace quorate::sim
