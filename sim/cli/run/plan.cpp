#include "sim/cli/run/plan.h"

#include <algorithm>

#include "sim/cli/run/epoch_plan.h"
#include "sim/cli/run/workloads.h"
#include "sim/scenarios/adversary/liar.h"
#include "sim/scenarios/adversary/rogue_client.h"

namespace quorate::sim {
namespace {

constexpr Chance half = Chance{1} << 31;
constexpr std::size_t usual_requests = 60;

// Drawn in hours and in seconds alike: nothing happens twice as often because time is long.
std::size_t instances(Stream& stream, std::size_t most) {
  return static_cast<std::size_t>(stream.log_uniform(1, most));
}

void add_faults(RunPlan& plan, const FaultKind& kind, const Overrides& overrides) {
  Stream stream(plan.seed, std::string("fault/") + kind.name);
  const bool is_on = stream.chance(kind.is_destructive ? half / 2 : half);
  if (!is_on || overrides.without_kinds.contains(kind.name)) return;
  // Only builds with marks in their cores can have their nonces copied, and all builds must agree.
  if (kind.name == std::string_view("memory-back") && !plan.is_interior_chaos) return;
  const std::size_t count = instances(stream, kind.most);
  for (std::size_t k = 0; k < count; ++k) {
    Fault fault;
    fault.kind = kind.name;
    fault.id = fault.kind + "#" + std::to_string(k);
    // The same fractions of the run whatever its length.
    fault.at = stream.below(1U << 20) * (plan.length >> 20);
    fault.lasts = kind.longest == 0 ? 0 : stream.log_uniform(10 * millisecond, kind.longest);
    fault.node = static_cast<std::size_t>(stream.below(1U << 16)) % plan.machines();
    fault.value = kind.value_to == 0
                      ? 0
                      : (kind.value_from == 0 ? stream.between(0, kind.value_to)
                                              : stream.log_uniform(kind.value_from, kind.value_to));
    if (!overrides.keep_faults || overrides.keep_faults->contains(fault.id)) {
      plan.faults.push_back(std::move(fault));
    }
  }
}

Wanted draw_wanted(Stream& stream) {
  switch (stream.below(16)) {
    case 0: return Wanted::without_approval;
    case 1: return Wanted::of_a_stranger;
    case 2: return Wanted::forbidden_principal;
    case 3:
    case 4: return Wanted::ask_twice;
    case 5: return Wanted::of_approvals_for_another;
    case 6:
    case 7: return Wanted::release;
    case 8:
    case 9:
    case 10: return Wanted::certificate;
    case 11: return Wanted::again;
    default: return Wanted::file;
  }
}

void add_asks(RunPlan& plan, const Overrides& overrides) {
  Stream count(plan.seed, "workload/count");
  const std::size_t most = overrides.requests.value_or(
      count.between(10, plan.is_mixed() ? usual_requests / 2 : 2 * usual_requests));
  Stream stream(plan.seed, "workload/requests");
  for (std::size_t k = 0; k < most; ++k) {
    Ask ask;
    ask.id = "request#" + std::to_string(k);
    ask.at = stream.below(1U << 20) * (plan.length >> 20);
    ask.client = static_cast<std::size_t>(stream.below(1U << 16)) % plan.clients;
    ask.wanted = draw_wanted(stream);
    ask.keeps_pairs = stream.chance(half);
    if (!overrides.keep_asks || overrides.keep_asks->contains(ask.id)) plan.asks.push_back(ask);
  }
}

void add_attacks(RunPlan& plan, const Overrides& overrides) {
  Stream stream(plan.seed, "plan/attacks");
  const std::vector<Strategy> ways = plan.has_rsa ? rsa_client_strategies() : client_strategies();
  const std::uint64_t count = stream.chance(half) ? stream.between(1, 8) : 0;
  for (std::uint64_t k = 0; k < count; ++k) {
    Attack attack;
    attack.id = "attack#" + std::to_string(k);
    attack.at = stream.below(1U << 20) * (plan.length >> 20);
    attack.strategy = ways[stream.below(ways.size())].name;
    if (!overrides.keep_attacks || overrides.keep_attacks->contains(attack.id)) {
      plan.attacks.push_back(std::move(attack));
    }
  }
}

// Mostly no more than the quorum can spare. But a forgery must fail also where the adversary could
// stop it, and some attacks need that few honest ones are left.
std::size_t draw_liars(const RunPlan& plan, std::uint64_t drawn) {
  const std::size_t spare = plan.nodes - plan.threshold;
  const std::size_t most = plan.threshold - 1;
  Stream stream(plan.seed, "plan/few-honest");
  const bool may_stop_it = stream.chance(half);
  if (may_stop_it && most > spare) return spare + 1 + drawn % (most - spare);
  return drawn % (std::min(most, spare) + 1);
}

// A ceremony is over in a moment, and chance alone would hardly hit it. Mere load on other roots is left out.
void aim_at_dealing(RunPlan& plan) {
  std::erase_if(plan.faults, [](const Fault& fault) {
    return fault.kind == "left-ceremonies" || fault.kind == "strangers" ||
           fault.kind == "load-spike";
  });
  for (Fault& fault : plan.faults) {
    Stream stream(plan.seed, "plan/aim/" + fault.id);
    if (plan.ceremonies.empty() || !stream.chance(percent(20))) continue;
    fault.at = plan.ceremonies[stream.below(plan.ceremonies.size())];
    fault.at += stream.below(160 * millisecond);
  }
}

// One run of eight is of weeks: what grows, drifts or expires slowly shows there, and quiet time
// costs next to nothing.
Time draw_length(Seed seed, Time usual) {
  Stream stream(seed, "plan/long");
  const bool is_long = stream.chance(half / 4);
  const Time length = stream.between(3 * day, 90 * day);
  return is_long ? length : usual;
}

}  // namespace

Overrides with_kinds_of(const RunPlan& plan, Overrides overrides) {
  overrides.workloads = plan.workloads;
  overrides.with_workloads.clear();
  if (plan.has_rsa) overrides.rsa = true;
  return overrides;
}

RunPlan draw_plan(Seed seed, const Overrides& overrides) {
  RunPlan plan;
  plan.seed = seed;
  plan.workloads = overrides.workloads.value_or(draw_workloads(seed));
  plan.workloads.insert(overrides.with_workloads.begin(), overrides.with_workloads.end());
  Stream shape(seed, "plan/shape");
  // Mostly five: what most people run. All are drawn whether or not they are overruled.
  const std::uint64_t any = shape.between(2, 9);
  const bool is_usual = shape.chance(half);
  plan.nodes = overrides.nodes.value_or(is_usual ? 5 : static_cast<std::size_t>(any));
  const std::uint64_t t = shape.below(1U << 16);
  plan.threshold = overrides.threshold.value_or(
      plan.nodes == 5 && is_usual ? 3 : 1 + (plan.nodes > 1 ? 1 : 0) + t % (plan.nodes - 1));
  plan.threshold = std::min(plan.threshold, plan.nodes);
  const std::uint64_t clients = shape.between(1, 4);
  plan.clients = overrides.clients.value_or(static_cast<std::size_t>(clients));
  const Time length = shape.log_uniform(1 * minute, 3 * day);
  plan.length = overrides.length.value_or(draw_length(seed, length));
  const bool is_interior_chaos = shape.chance(half);
  plan.is_interior_chaos = overrides.interior_chaos.value_or(is_interior_chaos);

  plan.has_rsa =
      overrides.rsa.value_or(!overrides.workloads && Stream(seed, "plan/rsa").chance(one_in(16)));
  const bool draws_epochs = Stream(seed, "plan/epochs").chance(one_in(plan.is_mixed() ? 2 : 3));
  const bool has_changes = overrides.epochs.value_or(draws_epochs && !overrides.keep_faults);
  if (has_changes || plan.is_mixed()) {
    plan.is_mixed() ? draw_mixed_quorum(plan, overrides) : draw_quorum_with_epochs(plan, overrides);
    add_asks(plan, overrides);
    for (const FaultKind& kind : fault_kinds()) add_faults(plan, kind, overrides);
    add_changes(plan, overrides);
    if (!has_changes) plan.changes.clear();
    if (plan.is_mixed()) add_scenes(plan, overrides);
    return plan;
  }

  // Never t.
  Stream adversary(seed, "plan/adversary");
  const std::uint64_t drawn = adversary.below(1U << 16);
  plan.liars = std::min(overrides.liars.value_or(draw_liars(plan, drawn)), plan.threshold - 1);
  const std::vector<Strategy> lies = plan.has_rsa ? lies_about_rsa() : node_strategies();
  for (std::size_t i = 0; i < 4; ++i) {
    plan.strategies.emplace_back(lies[adversary.below(lies.size())].name);
  }
  if (overrides.strategies) plan.strategies = *overrides.strategies;
  if (plan.strategies.empty()) plan.liars = 0;
  add_attacks(plan, overrides);

  add_asks(plan, overrides);
  Stream ceremonies(seed, "plan/ceremonies");
  const std::uint64_t how_many = ceremonies.below(3);
  for (std::uint64_t k = 0; k < how_many; ++k) {
    const Time at = ceremonies.below(1U << 20) * (plan.length >> 20);
    if (overrides.ceremonies.value_or(true)) plan.ceremonies.push_back(at);
  }
  for (const FaultKind& kind : fault_kinds()) add_faults(plan, kind, overrides);
  if (plan.has_rsa) aim_at_dealing(plan);
  return plan;
}

}  // namespace quorate::sim
