// Every crash point of a short fixed run. The run is made once to count the operations of each
// host's disk; then again for each of them, with the power failing there: the host starts anew from
// what its disk and token still hold, the run goes on to its end, and whatever was acknowledged to
// anybody before must still be true.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "sim/world/disk.h"
#include "sim/world/stream.h"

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

// A fixed run: the same seed and point give the same run, byte for byte.
class SweepScenario {
 public:
  virtual ~SweepScenario() = default;
  // Nothing: to its end, without a crash.
  virtual SweptRun run(const std::optional<CrashPoint>& point) = 0;
  // For how many of `most` one of its runs counts.
  virtual std::uint64_t weight() const { return 1; }
  virtual std::string place(const CrashPoint& point) const {
    return "host " + std::to_string(point.host) + ", operation " + std::to_string(point.operation);
  }
};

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
using SweepProgress = std::function<void(const SweepReport& so_far, std::uint64_t runs_in_all)>;

// `most`: no more points than that, evenly spread over the run, and fewer of a long one; 0: every one.
SweepReport sweep(SweepScenario& scenario, std::string_view name, Cut cut, std::uint64_t most = 0,
                  const SweepProgress& progress = {});

// By name. Fails with `usage` for an unknown name, and names the known ones.
[[nodiscard]] Result<SweepReport> sweep(std::string_view name, Cut cut, Seed seed,
                                        std::uint64_t most = 0, const SweepProgress& progress = {});
std::vector<std::string> sweep_names();

}  // namespace quorate::sim
