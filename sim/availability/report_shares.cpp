#include "sim/availability/report_shares.h"

#include "sim/availability/figures.h"
#include "sim/availability/lessons.h"

namespace quorate::sim::availability::report {
namespace {

std::string beside(const Compared& figure, std::string (*words)(double)) {
  return words(figure.simulated) + " (" + words(figure.analytic) + ")";
}

}  // namespace

std::vector<ShareTable> share_tables(const AvailabilityReport& report) {
  const auto years = static_cast<double>(report.years * report.seeds);
  ShareTable ages{
      "How old shares get",
      "A refresh needs all members. The alert comes at twice `refresh_every`, the advice "
      "to reshare at three times. In brackets the formulas; those for alerts and advice "
      "take one absence at a time, and say too little where absences overlap.",
      {"t of n", "all are there", "mean age", "oldest", "alerts/y", "reshare advised/y"}};
  ShareTable losses{
      "What losing an HSM costs",
      "min/year: without signing, only because shares were lost. Roots lost: for good, "
      "in all " +
          said_figure(years) +
          " years. In brackets the formulas, in which no repair waits for a node.",
      {"t of n", "losses/y", "until repaired", "longest", "min/year", "roots lost"}};
  for (const ChoiceReport& one : report.choices) {
    if (const auto& refresh = one.shares.refresh) {
      ages.rows.push_back({said(one.choice), beside(refresh->all_there, percent),
                           said_hours(refresh->mean_age_hours), said_hours(refresh->oldest_hours),
                           beside(refresh->alerts_per_year, said_figure),
                           beside(refresh->reshares_advised_per_year, said_figure)});
    }
    if (const auto& loss = one.shares.loss) {
      losses.rows.push_back({said(one.choice), beside(loss->losses_per_year, said_figure),
                             beside(loss->mean_hours_without_share, said_hours),
                             said_hours(loss->longest_hours_without_share),
                             beside(loss->minutes_down_per_year, said_figure),
                             std::to_string(loss->roots_lost) + " (" +
                                 said_figure(loss->roots_lost_per_year.analytic * years) + ")"});
    }
  }
  std::vector<ShareTable> tables = {ages, losses};
  std::erase_if(tables, [](const ShareTable& table) { return table.rows.empty(); });
  return tables;
}

}  // namespace quorate::sim::availability::report
