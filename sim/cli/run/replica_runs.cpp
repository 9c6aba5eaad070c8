#include "sim/cli/run/replica_runs.h"

#include "sim/cli/run/interior.h"
#include "sim/scenarios/replicas/play.h"

namespace quorate::sim {

RunResult simulate_replicas(Seed seed, const RunOptions& options) {
  Trace trace(options.reader, options.watcher);
  const Interior interior(seed, false);
  const replicated::Played played = replicated::play(seed, trace);
  RunResult result;
  result.seed = seed;
  result.events = played.tally.asks;
  result.virtual_time = played.length;
  result.nodes = 2;
  result.signatures = played.tally.partials;
  result.failures = played.tally.refusals;
  result.crashes = played.tally.crashes;
  result.roots = 1;
  result.counts = played.tally.counts;
  for (const replicated::Breach& one : played.breaches)
    result.violations.push_back({one.property, played.length, one.what});
  result.probes = interior.reached_names();
  result.hash = trace.hash();
  return result;
}

}  // namespace quorate::sim
