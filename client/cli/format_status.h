// `quorate status` in words, as JSON, and as an exit code.

#pragma once

#include <string>

#include "client/cli/console.h"
#include "client/home/roster.h"
#include "client/status/report.h"

namespace quorate::cli {

// `refused` if a node's ledger was cut or rewritten, or a root has an alarm.
// `too_few` if a root has too few usable nodes to sign, or no node answers.
Exit exit_of(const status::StatusReport& report);

std::string formatted(const status::StatusReport& report);
Json json_of(const home::Roster& roster, const status::StatusReport& report);

}  // namespace quorate::cli
