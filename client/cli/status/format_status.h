// `quorate status` in words, as JSON, and as an exit code.

#pragma once

#include <string>

#include "client/cli/base/console.h"
#include "client/home/roster.h"
#include "client/status/report.h"

namespace quorate::cli {

// refused: some node shows a smaller ledger than it did before, or another.
// too_few: some root has fewer usable nodes than it needs, or not one node answers.
Exit exit_of(const status::StatusReport& report);

std::string formatted(const status::StatusReport& report);
Json json_of(const home::Roster& roster, const status::StatusReport& report);

}  // namespace quorate::cli
