#include "sim/availability/report.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "platform/text/strings.h"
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

constexpr std::size_t width = 96;
constexpr std::size_t most_cuts = 12;

std::string wrapped(const std::string& text, const std::string& first, const std::string& others) {
  std::string made;
  std::string line = first;
  bool is_fresh = true;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string word(take_until(rest, ' '));
    if (!is_fresh && line.size() + 1 + word.size() > width) {
      made += line + "\n";
      line = others;
      is_fresh = true;
    }
    line += (is_fresh ? "" : " ") + word;
    is_fresh = false;
  }
  return made + line + "\n";
}

std::string survives(const AvailabilityReport& report) {
  Table table({"t of n", "availability", "95 % interval", "formula", "min/year", "outages/y",
               "mean", "longest"});
  for (const ChoiceReport& one : report.choices) {
    table.add({said(one.choice), percent(one.availability),
               percent(one.ci95_low) + " .. " + percent(one.ci95_high), percent(one.analytic),
               said_figure(one.minutes_down_per_year), said_figure(one.outages_per_year),
               said_hours(one.mean_outage_hours), said_hours(one.longest_outage_hours)});
  }
  return table.text();
}

std::string formula(const AvailabilityReport& report) {
  Table table({"t of n", "Q", "min/year", "outages/y", "mean", "ask n", "ask t", "check"});
  for (const ChoiceReport& one : report.choices) {
    table.add({said(one.choice), fixed(one.analytic, 9), said_figure(one.analytic_minutes),
               said_figure(one.analytic_outages), said_hours(one.analytic_mean_outage_hours),
               fixed(one.all_asked, 4), fixed(one.exactly_asked, 4),
               !one.agrees    ? "DIFFERS"
               : one.is_exact ? "agrees"
                              : "approximate"});
  }
  return table.text();
}

std::string speed(const AvailabilityReport& report) {
  Table table(
      {"t of n", "p50 ms", "p95", "p99", "p99.9", "2nd session", "failed though able", "requests"});
  for (const ChoiceReport& one : report.choices) {
    table.add({said(one.choice), milliseconds(one.latency_ms.p50), milliseconds(one.latency_ms.p95),
               milliseconds(one.latency_ms.p99), milliseconds(one.latency_ms.p999),
               percent(one.second_session), percent(one.failed_while_able),
               std::to_string(one.requests)});
  }
  std::string text = table.text();
  if (report.choices.front().burst_ms.p50 > 0) {
    Table burst({"a burst", "p50 ms", "p95", "p99"});
    for (const ChoiceReport& one : report.choices) {
      burst.add({said(one.choice), milliseconds(one.burst_ms.p50), milliseconds(one.burst_ms.p95),
                 milliseconds(one.burst_ms.p99)});
    }
    text += "\n" + burst.text();
  }
  return text;
}

std::string stops(const ChoiceReport& own) {
  if (own.cuts.empty()) return "  nothing in this file\n";
  Table table({"together", "failures", "min/year"});
  for (std::size_t i = 0; i < std::min(own.cuts.size(), most_cuts); ++i) {
    const Cut& cut = own.cuts[i];
    table.add({cut.text, std::to_string(cut.names.size()), said_figure(cut.minutes_per_year)});
  }
  std::string text = table.text();
  if (own.cuts.size() > most_cuts) {
    text += "  and " + std::to_string(own.cuts.size() - most_cuts) + " more\n";
  }
  return text;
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

std::string fixed(double value, int decimals) {
  std::array<char, 64> text{};
  (void)std::snprintf(text.data(), text.size(), "%.*f", decimals, value);
  return text.data();
}

std::string percent(double share) {
  if (share <= 0) return "0 %";
  if (share >= 1) return "100 %";
  if (share < 0.5) {
    return share < 0.0000005 ? "< 0.0001 %" : fixed(share * 100, share < 0.001 ? 4 : 2) + " %";
  }
  const double missing = (1 - share) * 100;
  const int decimals = std::clamp(1 - static_cast<int>(std::floor(std::log10(missing))), 2, 8);
  return fixed(share * 100, decimals) + " %";
}

std::string milliseconds(double value) {
  if (value == 0) return "-";
  return value < 100 ? fixed(value, 1) : said_figure(std::round(value));
}

std::string text(const AvailabilityReport& report) {
  std::string made = wrapped(report.answer, "", "") + "\n" + report.title + "\n";
  made += wrapped(std::to_string(report.years) + " years, " + std::to_string(report.seeds) +
                      " times over, for each choice; the file's own choice first.",
                  "", "");
  made += "\nWhat it survives\n\n" + survives(report);
  made += "\nHow fast it is\n\n" + speed(report);
  made += "\nWhat stops signing (" + said(report.choices.front().choice) + ")\n\n" +
          stops(report.choices.front());
  for (const ShareTable& shares : share_tables(report)) {
    Table table(shares.columns);
    for (const auto& row : shares.rows) table.add(row);
    made += "\n" + shares.title + "\n\n" + table.text() + wrapped(shares.caption, "  ", "  ");
  }
  made += "\nWhat the formulas say, beside the simulation\n\n" + formula(report);
  made += wrapped(
      "ask n, ask t: the time of the t-th of n answers, and of the last of t, were all "
      "exponential with mean 1.",
      "  ", "  ");
  if (report.every_request) {
    made += "\n";
    for (const ChoiceReport& one : report.choices) {
      made += "  " + said(one.choice) + ", every request: " + percent(one.every_request_signed) +
              " signed\n";
    }
  }
  made += "\nWhat one learns\n\n";
  for (const std::string& one : report.lessons) made += wrapped(one, "  - ", "    ");
  if (!report.notes.empty()) made += "\nNotes\n\n";
  for (const std::string& one : report.notes) made += wrapped(one, "  - ", "    ");
  if (!report.holds()) {
    made +=
        "\nSimulation and formula differ by more than four standard errors, or the protocol did "
        "otherwise than\nthe count of nodes: one of the two is wrong.\n";
  }
  return made;
}

}  // namespace quorate::sim::availability::report
