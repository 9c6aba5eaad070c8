#include "sim/cli/run/revocation_runs.h"

#include "sim/cli/run/interior.h"
#include "sim/scenarios/revocation/scenes.h"

namespace quorate::sim {
namespace {

class CommandSweep final : public SweepScenario {
 public:
  CommandSweep(Seed seed, lists::SweptCommand command) : seed_(seed), command_(command) {}

  SweptRun run(const std::optional<CrashPoint>& point) override {
    std::optional<lists::Interruption> interruption;
    if (point) interruption = {point->host, point->operation, point->cut};
    begin_run(seed_);
    const lists::Swept swept = lists::run_swept(command_, seed_, interruption);
    SweptRun out{swept.operations, swept.was_interrupted, {}, {}};
    if (swept.broken.empty()) return out;
    const lists::Broken& first = swept.broken.front();
    (first.property == "P17" ? out.lost : out.corrupt) = first.property + ": " + first.what;
    return out;
  }

  std::uint64_t weight() const override { return 6; }

  std::string place(const CrashPoint& point) const override {
    if (point.host != lists::place_of_command) return SweepScenario::place(point);
    return "the command, step " + std::to_string(point.operation);
  }

 private:
  Seed seed_;
  lists::SweptCommand command_;
};

}  // namespace

RunResult simulate_revocations(Seed seed, const RunOptions& options) {
  Trace trace(options.reader, options.watcher);
  const Interior interior(seed, false);
  const lists::Played played = lists::play(seed, trace);
  RunResult result;
  result.seed = seed;
  result.events = played.tally.asks;
  result.virtual_time = played.length;
  result.nodes = lists::machine_count;
  result.signatures = played.tally.signatures;
  result.failures = played.tally.failures;
  result.crashes = played.tally.crashes;
  result.roots = played.roots;
  result.changes = played.tally.ceremonies;
  for (const lists::Broken& one : played.tally.broken)
    result.violations.push_back({one.property, one.time, one.what});
  result.probes = interior.reached_names();
  result.hash = trace.hash();
  return result;
}

std::unique_ptr<SweepScenario> sweep_of_command(Seed seed, lists::SweptCommand command) {
  return std::make_unique<CommandSweep>(seed, command);
}

}  // namespace quorate::sim
