#include "sim/availability/report.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/availability/lessons.h"

namespace quorate::sim::availability::report {
namespace {

using Json = nlohmann::ordered_json;

Json latency(const LatencyFigures& figures) {
  return {{"p50", figures.p50}, {"p95", figures.p95}, {"p99", figures.p99}, {"p999", figures.p999}};
}

Json cuts_of(const ChoiceReport& choice) {
  Json cuts = Json::array();
  for (const Cut& cut : choice.cuts) cuts.push_back(cut.names);
  return cuts;
}

Json compared(const Compared& figure) {
  return {{"simulated", figure.simulated}, {"analytic", figure.analytic}};
}

Json refresh_json(const RefreshFigures& one) {
  return {{"every_hours", one.every_hours},
          {"may_be_away_hours", one.may_be_away_hours},
          {"refreshes_per_year", one.refreshes_per_year},
          {"mean_age_hours", one.mean_age_hours},
          {"oldest_hours", one.oldest_hours},
          {"all_there", compared(one.all_there)},
          {"alerts_per_year", compared(one.alerts_per_year)},
          {"reshares_advised_per_year", compared(one.reshares_advised_per_year)}};
}

Json loss_json(const LossFigures& one) {
  return {{"losses_per_year", compared(one.losses_per_year)},
          {"mean_hours_without_share", compared(one.mean_hours_without_share)},
          {"longest_hours_without_share", one.longest_hours_without_share},
          {"minutes_down_per_year", compared(one.minutes_down_per_year)},
          {"roots_lost", one.roots_lost},
          {"roots_lost_per_year", compared(one.roots_lost_per_year)}};
}

Json choice_json(const ChoiceReport& one) {
  Json cut_minutes = Json::array();
  for (const Cut& cut : one.cuts) cut_minutes.push_back(cut.minutes_per_year);
  return {{"t", one.choice.threshold},
          {"n", one.choice.members},
          {"availability", one.availability},
          {"ci95", {one.ci95_low, one.ci95_high}},
          {"analytic", one.analytic},
          {"minutes_down_per_year", one.minutes_down_per_year},
          {"outages_per_year", one.outages_per_year},
          {"latency_ms", latency(one.latency_ms)},
          {"nodes", one.nodes},
          {"standard_error", one.standard_error},
          {"analytic_is_exact", one.is_exact},
          {"agrees", one.agrees},
          {"analytic_minutes_down_per_year", one.analytic_minutes},
          {"analytic_outages_per_year", one.analytic_outages},
          {"mean_outage_hours", one.mean_outage_hours},
          {"longest_outage_hours", one.longest_outage_hours},
          {"second_session_share", one.second_session},
          {"failed_while_able_share", one.failed_while_able},
          {"burst_latency_ms", latency(one.burst_ms)},
          {"exponential_answers", {{"all_n", one.all_asked}, {"exactly_t", one.exactly_asked}}},
          {"requests", one.requests},
          {"states", one.states},
          {"cuts", cuts_of(one)},
          {"cut_minutes_per_year", cut_minutes}};
}

std::string beside(const Compared& figure, std::string (*words)(double)) {
  return words(figure.simulated) + " (" + words(figure.analytic) + ")";
}

}  // namespace

std::string json(const AvailabilityReport& report) {
  Json choices = Json::array();
  for (const ChoiceReport& one : report.choices) {
    Json made = choice_json(one);
    if (report.every_request) made["every_request_signed"] = one.every_request_signed;
    if (one.shares.refresh) made["refresh"] = refresh_json(*one.shares.refresh);
    if (one.shares.loss) made["hsm_loss"] = loss_json(*one.shares.loss);
    choices.push_back(std::move(made));
  }
  const Json made = {{"choices", std::move(choices)}, {"cuts", cuts_of(report.choices.front())},
                     {"title", report.title},         {"years", report.years},
                     {"seeds", report.seeds},         {"holds", report.holds()},
                     {"answer", report.answer},       {"lessons", report.lessons},
                     {"notes", report.notes}};
  // Names are an operator's: what is no UTF-8 is replaced.
  return made.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

std::string Table::text() const {
  std::vector<std::size_t> widths(rows_.front().size(), 0);
  for (const auto& row : rows_) {
    for (std::size_t column = 0; column < row.size(); ++column) {
      widths[column] = std::max(widths[column], row[column].size());
    }
  }
  std::string made;
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    std::string line = " ";
    for (std::size_t column = 0; column < rows_[i].size(); ++column) {
      const std::string& cell = rows_[i][column];
      const std::string space(widths[column] - cell.size(), ' ');
      line += " " + (column == 0 ? cell + space : " " + space + cell);
    }
    line.erase(line.find_last_not_of(' ') + 1);
    made += line + "\n";
    if (i > 0) continue;
    std::size_t length = 0;
    for (const std::size_t width : widths) length += width + 2;
    made += "  " + std::string(length - 2, '-') + "\n";
  }
  return made;
}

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
