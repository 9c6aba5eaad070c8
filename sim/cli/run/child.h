// One run in a process of its own. A run may end its process, or never end; whoever started it here
// goes on in any case.

#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "crypto/base/plant.h"
#include "sim/cli/run/simulation.h"

namespace quorate::sim {

// A process that died is a result with one violation, of the property "crash". Nothing where the
// run had not ended after `timeout`.
std::optional<RunResult> run_in_child(const RunPlan& plan, plant::Bug bug,
                                      std::chrono::milliseconds timeout,
                                      const RunOptions& options = {});

// A result as one line, for a pipe, and back.
std::string line_of(const RunResult& result);
RunResult result_of(const std::string& line);

struct Child {
  pid_t process = 0;
  int pipe = -1;  // from which the parent reads what it says
  // Waits for its end and closes the pipe. Returns what to report if it ended within a run.
  Violation wait();
};
using Say = std::function<void(std::string_view line)>;
Child start_child(plant::Bug bug, const std::function<void(const Say&)>& work);

}  // namespace quorate::sim
