// A quorum on a status page: what report.h found, and who cosigned each ledger, as the last
// `quorate audit pull` of this home left it.

#pragma once

#include "client/home/home.h"
#include "client/home/roster.h"
#include "client/status/report.h"
#include "proto/status/overview.h"

namespace quorate::status {

// Adds the report's roots and nodes, in its order.
void show(const StatusReport& report, const home::Home& home, const home::Roster& roster,
          status::Overview& overview);

// The lines that the page has of the nodes' faults, the worst first.
std::vector<Problem> faults_of_nodes(const StatusReport& report);

// The files of home::Blames, by the names of those who lied.
[[nodiscard]] Result<BlameFiles> blames_of(const home::Home& home, const home::Roster& roster);

}  // namespace quorate::status
