// Each command of quorate-sim adds itself to the command line, and says what it is to do when it
// was named. An action returns the program's exit code.

#pragma once

#include <CLI/CLI.hpp>
#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "sim/cli/run/plan.h"

namespace quorate::sim {

using Action = std::function<int()>;

void add_run(CLI::App& app, Action& action);
void add_swarm(CLI::App& app, Action& action);
void add_sweep(CLI::App& app, Action& action);
void add_mutants(CLI::App& app, Action& action);
void add_shrink(CLI::App& app, Action& action);
void add_replay(CLI::App& app, Action& action);
void add_hashes(CLI::App& app, Action& action);
void add_list(CLI::App& app, Action& action);
void add_scenario(CLI::App& app, Action& action);
void add_describe(CLI::App& app, Action& action);
void add_availability(CLI::App& app, Action& action);

// The flags that say what every run has.
void add_plan_flags(CLI::App& command, Overrides& overrides);

// Runs quorate-sim-real with these words in this process's place: for what the transparent group
// can't read. Comes back only where that can't be, with the exit code.
int run_real(const std::vector<std::string>& args);

// Plants it for this process. False, with a line on stderr, where there is no such bug, or this
// build holds none.
bool plant_named(const std::string& id);
// An unsigned number of jobs: that of the processors where 0.
unsigned jobs_or_all(unsigned jobs);
// Says it on stderr, and returns the exit code.
int complain(const Error& error);

// How far a long run is, on standard error. On a terminal it is one line that is written over;
// elsewhere nothing, or with --progress a line every half a minute, so that a log shows that
// somebody is at work.

class Progress {
 public:
  Progress();
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  ~Progress() { clear(); }

  void add_to(CLI::App& command);  // --progress

  // As often as one likes: no more is written than somebody can read.
  void show(const std::string& line);
  // Before anything else is written.
  void clear();

 private:
  using Clock = std::chrono::steady_clock;

  bool is_terminal_;
  bool is_wanted_elsewhere_ = false;
  bool is_shown_ = false;
  Clock::time_point begun_;
  Clock::time_point next_;
};

}  // namespace quorate::sim
