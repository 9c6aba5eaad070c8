#include "sim/cli/run/plan.h"

#include <algorithm>
#include <array>

#include "sim/cli/run/workloads.h"
#include "sim/scenarios/adversary/liar.h"
#include "sim/scenarios/adversary/rogue_client.h"

namespace quorate::sim {
namespace {

constexpr Chance half = Chance{1} << 31;
constexpr std::size_t usual_requests = 60;

// Drawn in hours and in seconds alike: nothing happens twice as often because time is long.
std::size_t instances(Stream& stream, std::size_t max_count) {
  return static_cast<std::size_t>(stream.log_uniform(1, max_count));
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
    case 1: return Wanted::from_unknown_person;
    case 2: return Wanted::forbidden_principal;
    case 3:
    case 4: return Wanted::request_twice;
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

void add_calls(RunPlan& plan, const Overrides& overrides) {
  Stream count(plan.seed, "workload/count");
  const std::size_t max_count = overrides.requests.value_or(
      count.between(10, plan.is_mixed() ? usual_requests / 2 : 2 * usual_requests));
  Stream stream(plan.seed, "workload/requests");
  for (std::size_t k = 0; k < max_count; ++k) {
    Call call;
    call.id = "request#" + std::to_string(k);
    call.at = stream.below(1U << 20) * (plan.length >> 20);
    call.client = static_cast<std::size_t>(stream.below(1U << 16)) % plan.clients;
    call.wanted = draw_wanted(stream);
    call.keeps_pairs = stream.chance(half);
    if (!overrides.keep_calls || overrides.keep_calls->contains(call.id))
      plan.calls.push_back(call);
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
  const std::size_t max_count = plan.threshold - 1;
  Stream stream(plan.seed, "plan/few-honest");
  const bool may_stop_it = stream.chance(half);
  if (may_stop_it && max_count > spare) return spare + 1 + drawn % (max_count - spare);
  return drawn % (std::min(max_count, spare) + 1);
}

// A ceremony is over in a moment, and chance alone would hardly hit it. Mere load on other roots is
// left out.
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
    if (stream.chance(one_in(4)))
      change.confirmations_after = stream.log_uniform(millisecond, 5 * second);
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

constexpr std::array all = {
    FaultKind{"kill", "the process is killed", false, 12, 0, 0, 0},
    FaultKind{"power-cut", "the machine loses power", false, 12, 0, 0, 3},
    FaultKind{"crash-point", "power fails in the middle of a write", false, 16, 0, 0, 60},
    FaultKind{"crash-loop", "it dies again and again while it starts", true, 3, 0, 1, 6},
    FaultKind{"pause", "the machine stands still, and goes on", false, 6, 5 * minute, 0, 0},
    FaultKind{"down", "it stays off for a while", false, 6, 20 * minute, 0, 0},
    FaultKind{"clock-jump", "its clock jumps, forward or back", false, 4, 0, 1, 86'400'000},
    FaultKind{"clock-back", "its clock, or everybody's, is set back by minutes or hours", false, 3,
              2 * hour, 600'000, 86'400'000},
    FaultKind{"clock-drift", "its clock runs wrong", false, 3, 2 * hour, 1, 500},
    FaultKind{"isolate", "it reaches nobody, one way or both", false, 8, 3 * minute, 0, 2},
    FaultKind{"split", "the hosts fall into two halves", false, 4, 2 * minute, 0, 0},
    FaultKind{"slow", "everything takes it up to a hundred times as long", false, 6, 10 * minute, 2,
              100},
    FaultKind{"net-loss", "messages are lost, and their connections after them", false, 5,
              2 * minute, 1, 200},
    FaultKind{"net-duplicate", "messages arrive twice", false, 4, 5 * minute, 1, 300},
    FaultKind{"net-reorder", "messages overtake each other", false, 4, 5 * minute, 1, 500},
    FaultKind{"net-replay", "old messages arrive again", false, 4, 5 * minute, 1, 300},
    FaultKind{"net-reset", "connections end in the middle of a frame", false, 4, 2 * minute, 1,
              200},
    FaultKind{"net-split", "frames arrive in pieces", false, 3, 10 * minute, 1, 500},
    FaultKind{"net-corrupt", "a byte of a message is another", true, 3, 2 * minute, 1, 100},
    FaultKind{"disk-full", "the disk is full", false, 3, 5 * minute, 0, 0},
    FaultKind{"sync-fails", "a sync fails once", true, 3, 0, 1, 2},
    FaultKind{"read-fails", "a read fails once", true, 2, 0, 1, 2},
    FaultKind{"slow-sync", "syncs take up to 30 s", false, 4, 5 * minute, 10, 30'000},
    FaultKind{"token-away", "the token is away", false, 5, 10 * minute, 0, 3},
    FaultKind{"token-busy", "the token refuses now and then", false, 4, 10 * minute, 1, 500},
    FaultKind{"token-slow", "the token takes up to a minute", false, 3, 5 * minute, 10, 60'000},
    FaultKind{"disk-back", "yesterday's disk is restored", true, 1, 0, 0, 0},
    FaultKind{"half-open", "it forgets its connections, and nobody is told", false, 4, 3 * minute,
              0, 0},
    FaultKind{"memory-back", "a copy of its memory is resumed: used nonces live again", true, 2,
              minute, 0, 0},
    FaultKind{"policy-change", "its operator writes the same policy in other words", false, 3, 0, 0,
              1},
    FaultKind{"left-ceremonies",
              "somebody begins to make a root, time and again, before it is made", true, 2, 0, 1,
              5},
    FaultKind{"strangers", "it is asked for what no known key signed, too often", true, 2, 0, 100,
              200},
    FaultKind{"cosigning", "somebody has the nodes cosign each other's ledgers", false, 8, 0, 1, 8},
    FaultKind{"load-spike", "ten times the requests at once", false, 2, 10 * second, 5, 30},
};

// Changes and attacks. A ceremony takes a tenth of a second in a run of hours, so some of the
// plan's faults and requests are moved into one.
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
  for (Call& call : plan.calls) aim(call.id, percent(60), call.at);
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
    add_calls(plan, overrides);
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

  add_calls(plan, overrides);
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
  std::erase_if(in_ceremonies,
                [](const Strategy& strategy) { return strategy.stage != Stage::ceremony; });
  const std::array lists = {epoch_member_strategies(), epoch_member_strategies(), in_ceremonies,
                            node_strategies()};
  for (std::size_t i = 0; i < 4; ++i) {
    const std::vector<Strategy> list = plan.has_rsa ? lies_about_rsa() : one_of(stream, lists);
    plan.strategies.emplace_back(one_of(stream, list).name);
  }
  if (overrides.strategies) plan.strategies = *overrides.strategies;
  if (plan.strategies.empty()) plan.liars = 0;
}

std::span<const FaultKind> fault_kinds() { return all; }

}  // namespace quorate::sim
