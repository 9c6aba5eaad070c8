// How a run is told while it goes on: --trace and --follow, of run and of replay.

#pragma once

#include <string>
#include <string_view>

#include <CLI/CLI.hpp>

#include "sim/cli/run/simulation.h"

namespace quorate::sim {

class Telling {
 public:
  void add_to(CLI::App& command);
  // For simulate(): what is wanted goes to standard output, each line at once, since what a process
  // says last before it dies matters most. Not beyond this object's life.
  RunOptions options() const;
  bool is_json() const { return trace_ == "json"; }
  const std::string& subject() const { return follow_; }

 private:
  std::string trace_;
  std::string follow_;
};

// Whether a line is about a host, a request (`#17`, which is not `#1`) or a root's ceremony, by its
// name. Everything is about the empty subject.
bool is_about(std::string_view subject, std::string_view host, std::string_view text);

}  // namespace quorate::sim
