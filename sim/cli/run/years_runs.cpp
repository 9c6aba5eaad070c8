#include "sim/cli/run/years_runs.h"

#include "sim/cli/run/interior.h"
#include "sim/scenarios/years/play.h"

namespace quorate::sim {
namespace {

class YearsSweep final : public SweepScenario {
 public:
  YearsSweep(Seed seed, years::Swept what) : seed_(seed), what_(what) {}

  SweptRun run(const std::optional<CrashPoint>& point) override {
    begin_run(seed_);
    const CrashPoint at = point.value_or(CrashPoint{0, 0, Cut::drop});
    const years::Played played = years::play_swept(what_, seed_, at.operation, at.cut);
    SweptRun out{{played.operations}, played.was_cut, {}, {}};
    if (played.breaches.empty()) return out;
    const years::Breach& first = played.breaches.front();
    (first.property == "P3" ? out.lost : out.corrupt) = first.property + ": " + first.what;
    return out;
  }

  std::uint64_t weight() const override { return 6; }

 private:
  Seed seed_;
  years::Swept what_;
};

}  // namespace

RunResult simulate_years(Seed seed, const RunOptions& options) {
  Trace trace(options.reader, options.watcher);
  const Interior interior(seed, false);
  const years::Played played = years::play(seed, trace);
  RunResult result;
  result.seed = seed;
  result.events = played.tally.asks;
  result.virtual_time = played.length;
  result.nodes = 1;
  result.signatures = played.tally.partials;
  result.failures = played.tally.refusals;
  result.crashes = played.tally.crashes;
  result.roots = 1;
  result.counts = played.tally.counts;
  for (const years::Breach& one : played.breaches)
    result.violations.push_back({one.property, played.length, one.what});
  result.probes = interior.reached_names();
  result.hash = trace.hash();
  return result;
}

std::unique_ptr<SweepScenario> sweep_of_archive(Seed seed) {
  return std::make_unique<YearsSweep>(seed, years::Swept::archive);
}

std::unique_ptr<SweepScenario> sweep_of_migration(Seed seed) {
  return std::make_unique<YearsSweep>(seed, years::Swept::migration);
}

}  // namespace quorate::sim
