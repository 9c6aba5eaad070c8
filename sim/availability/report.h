// A report of availability, for a terminal, for programs, and as one page for a browser or paper.

#pragma once

#include <string>
#include <vector>

#include "sim/availability/availability.h"

namespace quorate::sim::availability::report {

// Tables of at most 100 columns.
std::string text(const AvailabilityReport& report);

// {"choices":[{"t":2,"n":3,"availability":...,"ci95":[...,...],"analytic":...,
//   "minutes_down_per_year":...,"outages_per_year":...,"latency_ms":{"p50":...,...}}],"cuts":[...]}
// and further keys. The cuts are those of the first choice, the file's own.
std::string json(const AvailabilityReport& report);

// One file, which needs nothing else: styles and plots are in it.
std::string html(const AvailabilityReport& report);

// How figures are written, in a terminal as on a page.

std::string fixed(double value, int decimals);
// 0.999908765 as "99.9909 %": with as many nines as say something.
std::string percent(double share);
// "12.3 ms" without the unit: "12.3", "1,234".
std::string milliseconds(double value);

// A table in a terminal: columns as wide as they must be, figures to the right.

class Table {
 public:
  explicit Table(std::vector<std::string> header) { rows_.push_back(std::move(header)); }
  void add(std::vector<std::string> row) { rows_.push_back(std::move(row)); }

  // The first column to the left, all others to the right; a line under the header.
  std::string text() const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

// The tables on refreshes and lost shares, the same for a terminal and for a page.

struct ShareTable {
  std::string title;
  std::string caption;
  std::vector<std::string> columns;
  std::vector<std::vector<std::string>> rows = {};
};

// Only those that the scenario has figures for.
std::vector<ShareTable> share_tables(const AvailabilityReport& report);

}  // namespace quorate::sim::availability::report
