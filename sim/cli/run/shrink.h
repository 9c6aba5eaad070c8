// A failing run made small, so that a person can read it: less and less of its plan is kept, as
// long as the same property fails. Streams are independent, so what is left behaves as it did
// before.
//
//   QUORATE_TRY(const Shrunk shrunk, shrink({.seed = 17, .bug = Bug::late_commit}, progress));
//   ... write_case(shrunk.result) ...
//
// In this order, and again until nothing changes: workloads and scenes; strategies and attacks;
// whole kinds of faults; ceremonies and interior choices; half the time; fewer clients and nodes;
// single faults and requests.

#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/plant.h"
#include "crypto/base/result.h"
#include "sim/cli/run/child.h"
#include "sim/cli/run/plan.h"

namespace quorate::sim {

// A run as a file: the seed, what is taken away from its plan, and what failed. So a failure can be
// kept, sent to somebody, and run with every build from then on (tests/sim/regressions).
//
//   # P3 failed with late_commit: ...
//   seed = "17"                # text: TOML has no integers so large
//   release = "0.1.0"
//   bug = "late_commit"        # left out where none was planted
//   property = "P3"            # "none" where all promises held
//
//   [overrides]                # each may be left out; sim/cli/run/plan.h
//   nodes = 3
//   length_ns = 6000000000
//   acme = true                # it has only the workloads that it names
//   keep_faults = ["power-cut#2"]

using Names = std::vector<std::string>;  // of faults, requests, strategies

struct Case {
  Seed seed = 0;
  std::string release;  // that it was found with
  plant::Bug bug = plant::Bug::none;
  std::string property = "none";
  std::string note;  // lines for people, above all; not read back
  Overrides overrides;
};

// Strict: what is unknown or out of range fails with `configuration`, naming file and line.
Result<Case> read_case(std::string_view text, const std::string& file);

// read_case() reads the same from it.
std::string write_case(const Case& found);

struct ShrinkOptions {
  Seed seed = 1;
  plant::Bug bug = plant::Bug::none;
  std::string property;  // none: the first that fails
  Overrides overrides;   // where it begins
  std::chrono::seconds most{60};
};

struct ShrinkProgress {
  std::string doing;  // what is being left out
  std::size_t runs;
  const RunPlan& plan;  // the smallest so far
};

struct Shrunk {
  Case result;
  RunPlan before, after;
  std::size_t runs = 0;
  double seconds = 0;
  bool is_minimal = false;  // nothing more can be left out; otherwise the time was over
};

// Fails with `usage` where the run keeps that property, or does not end in time.
Result<Shrunk> shrink(const ShrinkOptions& options,
                      const std::function<void(const ShrinkProgress&)>& progress);

// P14, that one seed is one trace, shows in two runs only: for it the plan is run twice. Everything
// else shows in one. Nothing where it did not end in time.
std::optional<RunResult> judge(const RunPlan& plan, plant::Bug bug, const std::string& property,
                               std::chrono::milliseconds timeout, const RunOptions& options = {});
bool breaks(const RunResult& result, const std::string& property);

// Zeller's delta debugging: a part of `all`, in its order, for which `still` holds, and of which no
// single one can be left out. `still` holds for `all`, and is not asked about it.
Names smallest_part(Names all, const std::function<bool(const Names&)>& still);

}  // namespace quorate::sim
