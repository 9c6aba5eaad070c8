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

Json refresh_json(const RefreshFigures& figures) {
  return {{"every_hours", figures.every_hours},
          {"may_be_away_hours", figures.may_be_away_hours},
          {"refreshes_per_year", figures.refreshes_per_year},
          {"mean_age_hours", figures.mean_age_hours},
          {"oldest_hours", figures.oldest_hours},
          {"all_there", compared(figures.all_there)},
          {"alerts_per_year", compared(figures.alerts_per_year)},
          {"reshares_advised_per_year", compared(figures.reshares_advised_per_year)}};
}

Json loss_json(const LossFigures& figures) {
  return {{"losses_per_year", compared(figures.losses_per_year)},
          {"mean_hours_without_share", compared(figures.mean_hours_without_share)},
          {"longest_hours_without_share", figures.longest_hours_without_share},
          {"minutes_down_per_year", compared(figures.minutes_down_per_year)},
          {"roots_lost", figures.roots_lost},
          {"roots_lost_per_year", compared(figures.roots_lost_per_year)}};
}

Json choice_json(const ChoiceReport& choice) {
  Json cut_minutes = Json::array();
  for (const Cut& cut : choice.cuts) cut_minutes.push_back(cut.minutes_per_year);
  return {
      {"t", choice.choice.threshold},
      {"n", choice.choice.members},
      {"availability", choice.availability},
      {"ci95", {choice.ci95_low, choice.ci95_high}},
      {"analytic", choice.analytic},
      {"minutes_down_per_year", choice.minutes_down_per_year},
      {"outages_per_year", choice.outages_per_year},
      {"latency_ms", latency(choice.latency_ms)},
      {"nodes", choice.nodes},
      {"standard_error", choice.standard_error},
      {"analytic_is_exact", choice.is_exact},
      {"agrees", choice.agrees},
      {"analytic_minutes_down_per_year", choice.analytic_minutes},
      {"analytic_outages_per_year", choice.analytic_outages},
      {"mean_outage_hours", choice.mean_outage_hours},
      {"longest_outage_hours", choice.longest_outage_hours},
      {"second_session_share", choice.second_session},
      {"failed_while_able_share", choice.failed_while_able},
      {"burst_latency_ms", latency(choice.burst_ms)},
      {"exponential_answers", {{"all_n", choice.all_asked}, {"exactly_t", choice.exactly_asked}}},
      {"requests", choice.requests},
      {"states", choice.states},
      {"cuts", cuts_of(choice)},
      {"cut_minutes_per_year", cut_minutes}};
}

std::string beside(const Compared& figure, std::string (*words)(double)) {
  return words(figure.simulated) + " (" + words(figure.analytic) + ")";
}

}  // namespace

std::string json(const AvailabilityReport& report) {
  Json choices = Json::array();
  for (const ChoiceReport& choice : report.choices) {
    Json object = choice_json(choice);
    if (report.every_request) object["every_request_signed"] = choice.every_request_signed;
    if (choice.shares.refresh) object["refresh"] = refresh_json(*choice.shares.refresh);
    if (choice.shares.loss) object["hsm_loss"] = loss_json(*choice.shares.loss);
    choices.push_back(std::move(object));
  }
  const Json object = {{"choices", std::move(choices)}, {"cuts", cuts_of(report.choices.front())},
                       {"title", report.title},         {"years", report.years},
                       {"seeds", report.seeds},         {"holds", report.holds()},
                       {"answer", report.answer},       {"lessons", report.lessons},
                       {"notes", report.notes}};
  // Names are an operator's: what is no UTF-8 is replaced.
  return object.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

std::string Table::text() const {
  std::vector<std::size_t> widths(rows_.front().size(), 0);
  for (const auto& row : rows_) {
    for (std::size_t column = 0; column < row.size(); ++column) {
      widths[column] = std::max(widths[column], row[column].size());
    }
  }
  std::string output;
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    std::string line = " ";
    for (std::size_t column = 0; column < rows_[i].size(); ++column) {
      const std::string& cell = rows_[i][column];
      const std::string space(widths[column] - cell.size(), ' ');
      line += " " + (column == 0 ? cell + space : " " + space + cell);
    }
    line.erase(line.find_last_not_of(' ') + 1);
    output += line + "\n";
    if (i > 0) continue;
    std::size_t length = 0;
    for (const std::size_t width : widths) length += width + 2;
    output += "  " + std::string(length - 2, '-') + "\n";
  }
  return output;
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
          format_figure(years) +
          " years. In brackets the formulas, in which no repair waits for a node.",
      {"t of n", "losses/y", "until repaired", "longest", "min/year", "roots lost"}};
  for (const ChoiceReport& choice : report.choices) {
    if (const auto& refresh = choice.shares.refresh) {
      ages.rows.push_back({said(choice.choice), beside(refresh->all_there, percent),
                           format_hours(refresh->mean_age_hours),
                           format_hours(refresh->oldest_hours),
                           beside(refresh->alerts_per_year, format_figure),
                           beside(refresh->reshares_advised_per_year, format_figure)});
    }
    if (const auto& loss = choice.shares.loss) {
      losses.rows.push_back({said(choice.choice), beside(loss->losses_per_year, format_figure),
                             beside(loss->mean_hours_without_share, format_hours),
                             format_hours(loss->longest_hours_without_share),
                             beside(loss->minutes_down_per_year, format_figure),
                             std::to_string(loss->roots_lost) + " (" +
                                 format_figure(loss->roots_lost_per_year.analytic * years) + ")"});
    }
  }
  std::vector<ShareTable> tables = {ages, losses};
  std::erase_if(tables, [](const ShareTable& table) { return table.rows.empty(); });
  return tables;
}

}  // namespace quorate::sim::availability::report
