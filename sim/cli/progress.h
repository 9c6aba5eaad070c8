// How far a long run is, on standard error. On a terminal it is one line that is written over;
// elsewhere nothing, or with --progress a line every half a minute, so that a log shows that
// somebody is at work.

#pragma once

#include <chrono>
#include <string>

#include <CLI/CLI.hpp>

namespace quorate::sim {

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
