// One run of a sweep: where the power fails in it, and what it came to.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenarios/oracle/promises.h"

namespace quorate::sim {

// Whose power fails, and at which operation of its disk, counted from the run's beginning.
struct CrashPoint {
  std::size_t host;
  std::uint64_t operation;
  Cut cut;
};

// What a run came to. Empty sentences where all is well.
struct SweptRun {
  std::vector<std::uint64_t> operations;  // of each host's disk
  bool was_cut = false;                   // the crash point was reached
  std::string lost;                       // what was acknowledged and is gone
  std::string corrupt;                    // what is there and wrong
};

// The first violation counts as `lost` if it is of that property, and otherwise as `corrupt`.
SweptRun with_violations(SweptRun run, const std::vector<Violation>& violations,
                         std::string_view lost);

// Sets the point, if it is of one of these nodes, and counts their operations from now on.
class Crash {
 public:
  Crash(std::vector<NodeHost*> nodes, const std::optional<CrashPoint>& point);
  SweptRun outcome() const;

 private:
  std::vector<NodeHost*> nodes_;
  std::optional<CrashPoint> point_;
  std::vector<std::uint64_t> before_;
};

}  // namespace quorate::sim
