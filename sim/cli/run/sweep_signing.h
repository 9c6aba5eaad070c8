// The sweeps of a root of 2 of 3 that stays in one epoch. The module's own.

#pragma once

#include "sim/scenarios/swept.h"

namespace quorate::sim {

enum class SweptWork {
  creation,     // from the nodes' first start
  signing,      // four requests, and one of them again
  ledger_copy,  // a sync fails once, and the ledger goes on under a new name
};

SweptRun run_swept(SweptWork work, Seed seed, const std::optional<CrashPoint>& point);

}  // namespace quorate::sim
