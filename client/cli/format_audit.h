// The results of `quorate audit`, as text and as JSON.

#pragma once

#include "client/cli/console.h"
#include "client/operations/audit/trace.h"
#include "client/operations/audit/verify_ledgers.h"

namespace quorate::cli {

std::string formatted(const std::vector<audit::Finding>& findings);
Json json_of(const std::vector<audit::Finding>& findings);

// One line, with its newline.
std::string formatted(const ReadRecord& read, const RecordNames& meaning);
Json json_of(const ReadRecord& read, const RecordNames& meaning);

std::string formatted(const PullReport& report);
Json json_of(const PullReport& report);

std::string formatted(const std::vector<ExplainedFinding>& explained);
Json json_of(const std::vector<ExplainedFinding>& explained);

// In the console's style. Fails with `io` if a temporary file can't be read.
Status write_verification(const Verification& verification, const Console& console);

std::string formatted(const Trace& trace);
Json json_of(const Trace& trace);

}  // namespace quorate::cli
