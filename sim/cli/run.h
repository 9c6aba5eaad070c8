// How a run is told while it goes on: --trace and --follow, of run and of replay.

#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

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

// Traces that programs read: a line of JSON for each event that a trace's hash is made of, and for
// each remark. And where two of them part.
//
//   {"at":12304000000,"data":"9fd2b1c07a11e680","event":"asked: sign, 1021 bytes","host":"node1"}
//   {"at":12311000000,"host":"node1","remark":"#17 approved, leaf 41 -> partial"}

using Lines = std::function<std::optional<std::string>()>;  // the next one, until there is none

// The first event that is not the same in both, and the last few before it, for people. Nothing:
// all events are the same. Remarks count for nothing.
std::optional<std::string> first_difference(const Lines& a, const Lines& b);

}  // namespace quorate::sim
