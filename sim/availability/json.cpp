#include <nlohmann/json.hpp>

#include "sim/availability/report.h"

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

}  // namespace quorate::sim::availability::report
