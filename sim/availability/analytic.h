// What the formulas say, beside which every simulated figure stands.
//
// Nodes that fail by themselves: the number of those that can sign is a polynomial product of their
// availabilities. Causes that take several down are there or not, and multiply. How often signing
// stops is the sum over all causes of how often each comes, times the chance that it is the one
// that matters (Birnbaum). Maintenance and upgrades are counted as if they came at random, which
// makes their figures approximate.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/availability/availability.h"
#include "sim/availability/timeline.h"

namespace quorate::sim::availability {

struct Analytic {
  double availability;  // Q
  double outages_per_hour;
  double mean_outage_hours;  // 0 where there is none
  bool is_exact;             // no maintenance, no upgrade, no loss, nothing that is slow
};
Analytic analytic(const Quorum& quorum);

// The same, were the shared causes never there.
Analytic without_shared(const Quorum& quorum);

// The share of the time in which every member is there, as a refresh needs it.
double all_there(const Quorum& quorum);

// How often shares get older than `times` the quorum's `refresh_every`, R. An absence begins at any
// age up to R, so one of length x gets there with the chance (x - (times - 1) R) / R. Absences that
// prolong each other are not counted, nor are upgrades.
double older_per_year(const Quorum& quorum, unsigned times);

// Exact where no repair has to wait for a node that is away. Some node must have `hsm_loss`.
struct AnalyticLosses {
  double per_year = 0;
  double mean_hours = 0;  // until the repair
  double minutes_down_per_year = 0;
  double roots_per_year = 0;  // a share is lost while exactly n - t others are
};
AnalyticLosses analytic_losses(const Quorum& quorum);

// Of n answers, each exponential with mean 1, the time of the t-th: H_n - H_(n-t).
double all_asked(const Threshold& choice);
// Of t such answers, the last: H_t.
double exactly_asked(const Threshold& choice);

inline constexpr double hours_per_year = 8766;

// Minimal cut sets: which failures together stop signing, so that none of them may be left out.

class Cuts {
 public:
  // Single failures first, then pairs, and so on; at most 2,000.
  explicit Cuts(const Quorum& quorum);

  // Signing stood still for so long with these causes there: the time goes in equal parts to the
  // cuts that are complete among them.
  void blame(const Timeline& timeline, Time time);

  // By size, and within a size by minutes. `years`: simulated, in all.
  std::vector<Cut> ranked(double years) const;

 private:
  struct Part {
    std::string name;
    std::string title;    // with its kind, where it is no node
    std::uint32_t kills;  // nodes, a bit each
    std::vector<std::size_t> causes;
  };
  struct Found {
    std::uint32_t parts;
    double time;
  };
  void find(std::size_t size, std::size_t from, std::uint32_t parts);
  bool stops(std::uint32_t parts) const;
  std::string text(const Found& found) const;

  const Quorum* quorum_;
  std::vector<Part> parts_;
  std::vector<Found> found_;
};

}  // namespace quorate::sim::availability
