#include "sim/cli/run/acme_runs.h"

#include "sim/cli/run/interior.h"
#include "sim/scenarios/acme/play.h"

namespace quorate::sim {

RunResult simulate_acme(Seed seed, const RunOptions& options) {
  Trace trace(options.reader, options.watcher);
  const Interior interior(seed, false);
  const orders::Played played = orders::play(seed, trace);
  RunResult result;
  result.seed = seed;
  result.events = played.events;
  result.virtual_time = played.length;
  result.nodes = played.nodes;
  result.signatures = played.tally.signatures;
  result.failures = played.tally.failures;
  result.crashes = played.tally.crashes;
  result.roots = 1;
  result.counts = played.tally.counts;
  for (const orders::Broken& one : played.tally.broken)
    result.violations.push_back({one.property, one.time, one.what});
  result.probes = interior.reached_names();
  result.hash = trace.hash();
  return result;
}

}  // namespace quorate::sim
