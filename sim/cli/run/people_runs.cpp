#include "sim/cli/run/people_runs.h"

#include "sim/cli/run/interior.h"
#include "sim/scenarios/people/play.h"

namespace quorate::sim {

RunResult simulate_people(Seed seed, const RunOptions& options) {
  Trace trace(options.reader, options.watcher);
  const Interior interior(seed, false);
  const staff::Played played = staff::play(seed, trace);
  RunResult result;
  result.seed = seed;
  result.events = played.tally.asks;
  result.virtual_time = played.length;
  result.nodes = played.nodes;
  result.signatures = played.tally.signatures;
  result.failures = played.tally.failures;
  result.crashes = played.tally.crashes;
  result.roots = 2;
  result.counts = played.tally.counts;
  for (const staff::Breach& one : played.breaches)
    result.violations.push_back({one.property, played.length, one.what});
  result.probes = interior.reached_names();
  result.hash = trace.hash();
  return result;
}

}  // namespace quorate::sim
