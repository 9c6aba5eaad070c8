#include "sim/cli/run/sweep.h"

#include "crypto/base/invariant.h"
#include "sim/cli/run/sweep_epochs.h"
#include "sim/cli/run/sweep_signing.h"
#include "sim/scenarios/revocation/swept.h"
#include "sim/scenarios/years/play.h"

namespace quorate::sim {
namespace {

constexpr std::size_t failures_told = 5;

// A fixed run: the same seed and point give the same run, byte for byte. Without a point nothing crashes.
struct Sweep {
  const char* name;
  std::function<SweptRun(Seed, const std::optional<CrashPoint>&)> run;
  std::uint64_t weight = 1;  // for how many of `most` one of its runs counts
  std::size_t nodes = 5;
  std::size_t kinds_of_points =
      1;  // that each node has; the steps of a command or leader come last

  std::string place(const CrashPoint& point) const {
    const std::string number = std::to_string(point.operation);
    if (point.host == kinds_of_points * nodes) return "the command, step " + number;
    return "node" + std::to_string(point.host % nodes + 1) +
           (point.host < nodes ? ", operation " : ", token or answer ") + number;
  }
};

Sweep of_changes(const char* name, const SweptChanges& what) {
  return {name, std::bind_front(run_swept_changes, what), 2 * what.machines, what.machines, 2};
}

const std::vector<Sweep>& all_sweeps() {
  using Kind = Change::Kind;
  using lists::SweptCommand;
  const auto change = [](Kind kind) { return Change{std::string(name(kind)), 0, kind}; };
  // 3 of 5 become 4 of 7: two leave, four come, and every operator is waited for.
  const Change growth{.id = "reshare",
                      .kind = Kind::reshare,
                      .words_after = 100 * millisecond,
                      .members = {2, 3, 4, 5, 6, 7, 8},
                      .threshold = 4};
  static const std::vector<Sweep> all = {
      {"dkg", std::bind_front(run_swept, SweptWork::creation)},
      {"ledger-copy", std::bind_front(run_swept, SweptWork::ledger_copy)},
      {"signing", std::bind_front(run_swept, SweptWork::signing)},
      of_changes("refresh", {2, 3, 3, {change(Kind::refresh)}}),
      of_changes("reshare", {3, 5, 9, {growth}}),
      of_changes("repair", {2, 3, 3, {change(Kind::repair)}}),
      of_changes("import", {2, 3, 3, {change(Kind::import)}}),
      of_changes("retire",
                 {2, 3, 3, {change(Kind::drill), change(Kind::take_back), change(Kind::retire)}}),
      {"revoke", std::bind_front(lists::run_swept, SweptCommand::revoke), 6},
      {"reshare-handover", std::bind_front(lists::run_swept, SweptCommand::reshare), 6},
      {"repair-handover", std::bind_front(lists::run_swept, SweptCommand::repair), 6},
      {"archive", std::bind_front(years::run_swept, years::Swept::archive), 6},
      {"migration", std::bind_front(years::run_swept, years::Swept::migration), 6},
  };
  return all;
}

void count_run(SweepReport& report, const SweptRun& run, const std::string& where) {
  ++report.runs;
  report.lost += run.lost.empty() ? 0U : 1U;
  report.corrupt += run.corrupt.empty() ? 0U : 1U;
  for (const std::string& what : {run.lost, run.corrupt}) {
    if (!what.empty() && report.failures.size() < failures_told) {
      report.failures.push_back(where + what);
    }
  }
}

SweepReport try_points(const Sweep& scenario, Cut cut, Seed seed, std::uint64_t most,
                       const SweepProgress& progress) {
  SweepReport report{scenario.name, cut, 0, 0, 0, 0, {}};
  const SweptRun whole = scenario.run(seed, std::nullopt);
  count_run(report, whole, "without a crash: ");
  std::uint64_t all = 0;
  for (const std::uint64_t operations : whole.operations) all += operations;
  report.points = all;
  const std::uint64_t runs =
      most == 0 ? all : std::min(all, std::max<std::uint64_t>(most / scenario.weight, 1));
  // Where they are few, each kind of cut has others.
  const std::uint64_t shift =
      scenario.weight > 1 ? (static_cast<std::uint64_t>(cut) + 1) * all / 6 : 0;
  for (std::uint64_t i = 0; i < runs; ++i) {
    std::uint64_t place = (i * all + shift) / runs;
    std::size_t host = 0;
    while (place >= whole.operations[host]) place -= whole.operations[host++];
    const CrashPoint point{host, place + 1, cut};
    const SweptRun run = scenario.run(seed, point);
    QUORATE_INVARIANT(run.was_cut);  // up to the crash it is the same run
    count_run(report, run, scenario.place(point) + ": ");
    if (progress) progress(report, runs);
  }
  return report;
}

}  // namespace

Result<SweepReport> sweep(std::string_view name, Cut cut, Seed seed, std::uint64_t most,
                          const SweepProgress& progress) {
  std::string known;
  for (const Sweep& one : all_sweeps()) {
    if (name == one.name) return try_points(one, cut, seed, most, progress);
    known += std::string(known.empty() ? "" : ", ") + one.name;
  }
  return fail(Code::usage, "there is no sweep named " + std::string(name) + "; there are " + known);
}

std::vector<std::string> sweep_names() {
  std::vector<std::string> names;
  for (const Sweep& one : all_sweeps()) names.emplace_back(one.name);
  return names;
}

}  // namespace quorate::sim
