// Formats the requests that wait at the nodes, and an approver's answers to them.

#pragma once

#include "client/cli/arguments.h"
#include "client/cli/console.h"
#include "client/operations/requests/approve.h"

namespace quorate::cli {

Json json_of(const signing::PendingSummary& summary);
// `request`, `nodes` and `other_nodes`
Json json_of(const Delivered& delivered);

// Two lines for each request, and what to type next.
std::string format_waiting(const std::vector<signing::PendingSummary>& requests,
                           std::uint64_t now_s);

}  // namespace quorate::cli
