// Formats a node's verdict.

#pragma once

#include <string>

#include "client/cli/base/console.h"
#include "client/signing/report.h"

namespace quorate::cli {

// A verdict that does not decode has only the fields holds, trouble and signed.
Json json_of(const coordinator::ReportedVerdict& verdict);

// `approve`, `refuse`, `pending`
std::string_view name(record::Decision decision);
// `approval_missing`, or the number of a code that a newer node has; empty for 0.
std::string code_name(std::uint32_t code);

}  // namespace quorate::cli
