// Every crash point of a short fixed run. The run is made once to count the operations of each
// host's disk; then again for each of them, with the power failing there: the host starts anew from
// what its disk and token still hold, the run goes on to its end, and whatever was acknowledged to
// anybody before must still be true.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "sim/scenarios/swept.h"
#include "sim/world/stream.h"

namespace quorate::sim {

struct SweepReport {
  std::string scenario;
  Cut cut = Cut::drop;
  std::uint64_t points = 0;
  std::uint64_t runs = 0;
  std::uint64_t lost = 0;
  std::uint64_t corrupt = 0;
  // The first few that went wrong: "host 1, operation 213: ...".
  std::vector<std::string> failures;

  bool is_clean() const { return lost == 0 && corrupt == 0; }
};

// Told after each run.
using SweepProgress = std::function<void(const SweepReport& interim, std::uint64_t runs_in_all)>;

// `max_runs`: no more points than that, evenly spread over the run, and fewer of a long one; 0:
// every one. Fails with `usage` for an unknown name, and names the known ones.
Result<SweepReport> sweep(std::string_view name, Cut cut, Seed seed, std::uint64_t max_runs = 0,
                          const SweepProgress& progress = {});
std::vector<std::string> sweep_names();

}  // namespace quorate::sim
