// The tables on refreshes and lost shares, the same for a terminal and for a page.

#pragma once

#include <string>
#include <vector>

#include "sim/availability/availability_report.h"

namespace quorate::sim::availability::report {

struct ShareTable {
  std::string title;
  std::string caption;
  std::vector<std::string> columns;
  std::vector<std::vector<std::string>> rows = {};
};

// Only those that the scenario has figures for.
std::vector<ShareTable> share_tables(const AvailabilityReport& report);

}  // namespace quorate::sim::availability::report
