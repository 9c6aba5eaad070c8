// What quorate-sim writes: for people in columns, for programs as JSON.

#pragma once

#include <string>
#include <string_view>

#include "sim/cli/run/simulation.h"
#include "sim/cli/run/swarm.h"

namespace quorate::sim {

//     12.304 s  client1  #17 session 1: asks node2
std::string trace_line(Time time, std::string_view host, std::string_view text);

// `3.021 s`, `12.0 min`, `2.3 days`; and `  faults                    3 of 74`, a line of a table.
std::string duration(Time time);
std::string line(const std::string& label, const std::string& value);

std::string text_of(const RunPlan& plan, const RunResult& result);
enum class Layout { indented, one_line };
std::string json_of(const RunResult& result, Layout layout = Layout::indented);
std::string text_of(const SwarmReport& report);
std::string json_of(const SwarmReport& report);
std::string progress_line(const SwarmReport& report, const SwarmOptions& options);

// faults, strategies, properties, probes, bugs
std::string list_of(std::string_view topic);

// A failed run, told: which promise was broken, what each node knew of the request when it was, and
// what had gone wrong before. For whoever finds a seed in the morning.

// Runs the plan once more in this process and listens. Nothing where there is nothing to tell: all
// promises hold, or the run ended its process, or shows its failure in two runs only.
std::string story(const RunPlan& plan, const RunResult& result);

}  // namespace quorate::sim
