#include "sim/cli/run/workloads.h"

#include <algorithm>
#include <array>

#include "sim/scenarios/acme/play.h"
#include "sim/scenarios/changes/play.h"
#include "sim/scenarios/people/play.h"
#include "sim/scenarios/replicas/play.h"
#include "sim/scenarios/revocation/scenes.h"
#include "sim/scenarios/years/play.h"

namespace quorate::sim {
namespace {

constexpr std::size_t moment_count = 16;

constexpr std::array all_workloads = {
    WorkloadKind{"revocation", "revoke, release, retire and hand over (P17 to P19)", 1, 6,
                 lists::make_workload},
    WorkloadKind{"acme", "order by ACME beside a hostile front end (P15, P16)", 1, 3,
                 orders::make_workload},
    WorkloadKind{"people", "admit, dismiss, approve, log in and move (P20 to P22)", 4, 10,
                 staff::make_workload},
    WorkloadKind{"years", "prune, erase, archive and migrate under wrong clocks (P23)", 3, 10,
                 years::make_workload},
    WorkloadKind{"replicas", "kill and freeze one node's replicas, and fail over (P24)", 3, 7,
                 replicated::make_workload},
    WorkloadKind{"operators", "change people and policy beside hostile operators (P25 to P31)", 2,
                 6, board::make_workload},
};

std::vector<Time> draw_moments(const RunPlan& plan) {
  Stream stream(plan.seed, "plan/moments");
  std::vector<Time> moments;
  for (Time at = 5 * second; moments.size() < moment_count; at += between_moments) {
    const bool is_long = stream.chance(one_in(3));
    const Time pause = stream.log_uniform(12 * hour, 20 * day);
    if (is_long && plan.workloads.contains("years") && !moments.empty()) at += pause;
    moments.push_back(at);
  }
  return moments;
}

}  // namespace

std::span<const WorkloadKind> workload_kinds() { return all_workloads; }

bool is_workload(std::string_view name) {
  return std::ranges::any_of(all_workloads,
                             [&](const WorkloadKind& kind) { return kind.name == name; });
}

std::set<std::string> draw_workloads(Seed seed) {
  Stream stream(seed, "plan/workloads");
  std::set<std::string> drawn;
  if (stream.chance(one_in(3))) return drawn;
  while (drawn.empty()) {
    for (const WorkloadKind& kind : all_workloads) {
      if (stream.chance(percent(36))) drawn.insert(kind.name);
    }
  }
  return drawn;
}

void draw_mixed_quorum(RunPlan& plan, const Overrides& overrides) {
  // Mostly the smallest, which costs least.
  constexpr std::array<std::pair<std::size_t, std::size_t>, 8> shapes = {
      {{2, 3}, {2, 3}, {2, 3}, {2, 3}, {2, 3}, {2, 4}, {3, 4}, {3, 5}}};
  Stream stream(plan.seed, "plan/mixed quorum");
  const auto [threshold, nodes] = shapes.at(stream.below(shapes.size()));
  const bool has_liar = stream.chance(one_in(3));
  Overrides shape = overrides;
  shape.nodes = std::max<std::size_t>(overrides.nodes.value_or(nodes), 3);
  shape.threshold =
      std::clamp<std::size_t>(overrides.threshold.value_or(threshold), 2, *shape.nodes - 1);
  shape.liars = std::min<std::size_t>(overrides.liars.value_or(has_liar ? 1 : 0), 1);
  draw_quorum_with_epochs(plan, shape);
  plan.moments = draw_moments(plan);
  plan.length = overrides.length.value_or(plan.moments.back() + minute);
}

void add_scenes(RunPlan& plan, const Overrides& overrides) {
  // Much goes to two of the moments, so that rare things meet too.
  Stream hot(plan.seed, "plan/hot moments");
  const std::array hottest = {hot.between(1, moment_count / 2), hot.below(moment_count)};
  const auto moment_of = [&](Stream& stream, Chance at_hottest) {
    const bool is_hot = stream.chance(at_hottest);
    return plan.moments.at(is_hot ? hottest.at(stream.below(2)) : stream.below(moment_count));
  };
  const auto move_all = [&](auto& items, Chance at_hottest, Time within) {
    for (auto& item : items) {
      Stream stream(plan.seed, "plan/moment/" + item.id);
      item.at = moment_of(stream, at_hottest);
      item.at += stream.below(stream.chance(one_in(3)) ? 8 * within : within);
    }
    std::erase_if(items, [&](const auto& item) { return item.at > plan.length; });
  };
  // In a third of the runs the workloads meet only each other's faults.
  Stream thinning(plan.seed, "plan/calm");
  const bool is_calm = thinning.chance(one_in(3));
  std::erase_if(plan.faults, [&](const Fault& fault) {
    return is_calm || Stream(plan.seed, "plan/mixed/" + fault.kind).chance(percent(40));
  });
  move_all(plan.faults, percent(30), 200 * millisecond);
  move_all(plan.calls, percent(30), 100 * millisecond);
  move_all(plan.attacks, percent(30), 100 * millisecond);
  move_all(plan.changes, percent(70), 80 * millisecond);
  Stream creation(plan.seed, "plan/ceremonies");
  Time created_at = moment_of(creation, percent(70));
  created_at += creation.chance(one_in(2)) ? creation.below(500 * millisecond) : 0;
  if (creation.chance(one_in(2)) && overrides.ceremonies.value_or(true) && !plan.has_rsa &&
      created_at < plan.length)
    plan.ceremonies.push_back(created_at);

  for (const WorkloadKind& kind : all_workloads) {
    if (!plan.workloads.contains(kind.name)) continue;
    Stream stream(plan.seed, std::string("plan/scenes/") + kind.name);
    std::vector<Time> times(stream.between(kind.fewest_scenes, kind.max_scenes));
    for (Time& at : times) at = moment_of(stream, percent(30));
    std::ranges::sort(times);
    // Its opening takes several moments, and the other workloads are to meet what it revokes.
    if (kind.make == lists::make_workload) times.front() = plan.moments.front();
    for (std::size_t k = 0; k < times.size(); ++k) {
      const Scene scene{kind.name + ("#" + std::to_string(k)), kind.name, times[k]};
      if (scene.at <= plan.length &&
          (!overrides.keep_scenes || overrides.keep_scenes->contains(scene.id)))
        plan.scenes.push_back(scene);
    }
  }
  std::erase_if(plan.moments, [&](Time at) { return at > plan.length; });
}

}  // namespace quorate::sim
