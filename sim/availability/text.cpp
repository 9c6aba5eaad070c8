#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>

#include "platform/text/strings.h"
#include "sim/availability/lessons.h"
#include "sim/availability/report.h"

namespace quorate::sim::availability::report {
namespace {

constexpr std::size_t width = 96;
constexpr std::size_t max_cuts = 12;

std::string wrapped(const std::string& text, const std::string& first, const std::string& others) {
  std::string output;
  std::string line = first;
  bool is_fresh = true;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string word(take_until(rest, ' '));
    if (!is_fresh && line.size() + 1 + word.size() > width) {
      output += line + "\n";
      line = others;
      is_fresh = true;
    }
    line += (is_fresh ? "" : " ") + word;
    is_fresh = false;
  }
  return output + line + "\n";
}

std::string survives(const AvailabilityReport& report) {
  Table table({"t of n", "availability", "95 % interval", "formula", "min/year", "outages/y",
               "mean", "longest"});
  for (const ChoiceReport& choice : report.choices) {
    table.add({said(choice.choice), percent(choice.availability),
               percent(choice.ci95_low) + " .. " + percent(choice.ci95_high),
               percent(choice.analytic), format_figure(choice.minutes_down_per_year),
               format_figure(choice.outages_per_year), format_hours(choice.mean_outage_hours),
               format_hours(choice.longest_outage_hours)});
  }
  return table.text();
}

std::string formula(const AvailabilityReport& report) {
  Table table({"t of n", "Q", "min/year", "outages/y", "mean", "ask n", "ask t", "check"});
  for (const ChoiceReport& choice : report.choices) {
    table.add({said(choice.choice), fixed(choice.analytic, 9),
               format_figure(choice.analytic_minutes), format_figure(choice.analytic_outages),
               format_hours(choice.analytic_mean_outage_hours), fixed(choice.all_asked, 4),
               fixed(choice.exactly_asked, 4),
               !choice.agrees    ? "DIFFERS"
               : choice.is_exact ? "agrees"
                                 : "approximate"});
  }
  return table.text();
}

std::string speed(const AvailabilityReport& report) {
  Table table(
      {"t of n", "p50 ms", "p95", "p99", "p99.9", "2nd session", "failed though able", "requests"});
  for (const ChoiceReport& choice : report.choices) {
    table.add({said(choice.choice), milliseconds(choice.latency_ms.p50),
               milliseconds(choice.latency_ms.p95), milliseconds(choice.latency_ms.p99),
               milliseconds(choice.latency_ms.p999), percent(choice.second_session),
               percent(choice.failed_while_able), std::to_string(choice.requests)});
  }
  std::string text = table.text();
  if (report.choices.front().burst_ms.p50 > 0) {
    Table burst({"a burst", "p50 ms", "p95", "p99"});
    for (const ChoiceReport& choice : report.choices) {
      burst.add({said(choice.choice), milliseconds(choice.burst_ms.p50),
                 milliseconds(choice.burst_ms.p95), milliseconds(choice.burst_ms.p99)});
    }
    text += "\n" + burst.text();
  }
  return text;
}

std::string stops(const ChoiceReport& own) {
  if (own.cuts.empty()) return "  nothing in this file\n";
  Table table({"together", "failures", "min/year"});
  for (std::size_t i = 0; i < std::min(own.cuts.size(), max_cuts); ++i) {
    const Cut& cut = own.cuts[i];
    table.add({cut.text, std::to_string(cut.names.size()), format_figure(cut.minutes_per_year)});
  }
  std::string text = table.text();
  if (own.cuts.size() > max_cuts) {
    text += "  and " + std::to_string(own.cuts.size() - max_cuts) + " more\n";
  }
  return text;
}

}  // namespace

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
  return value < 100 ? fixed(value, 1) : format_figure(std::round(value));
}

std::string text(const AvailabilityReport& report) {
  std::string output = wrapped(report.answer, "", "") + "\n" + report.title + "\n";
  output += wrapped(std::to_string(report.years) + " years, " + std::to_string(report.seeds) +
                        " times over, for each choice; the file's own choice first.",
                    "", "");
  output += "\nWhat it survives\n\n" + survives(report);
  output += "\nHow fast it is\n\n" + speed(report);
  output += "\nWhat stops signing (" + said(report.choices.front().choice) + ")\n\n" +
            stops(report.choices.front());
  for (const ShareTable& shares : share_tables(report)) {
    Table table(shares.columns);
    for (const auto& row : shares.rows) table.add(row);
    output += "\n" + shares.title + "\n\n" + table.text() + wrapped(shares.caption, "  ", "  ");
  }
  output += "\nWhat the formulas say, beside the simulation\n\n" + formula(report);
  output += wrapped(
      "ask n, ask t: the time of the t-th of n answers, and of the last of t, were all "
      "exponential with mean 1.",
      "  ", "  ");
  if (report.every_request) {
    output += "\n";
    for (const ChoiceReport& choice : report.choices) {
      output += "  " + said(choice.choice) +
                ", every request: " + percent(choice.every_request_signed) + " signed\n";
    }
  }
  output += "\nWhat one learns\n\n";
  for (const std::string& lesson : report.lessons) output += wrapped(lesson, "  - ", "    ");
  if (!report.notes.empty()) output += "\nNotes\n\n";
  for (const std::string& note : report.notes) output += wrapped(note, "  - ", "    ");
  if (!report.holds()) {
    output +=
        "\nSimulation and formula differ by more than four standard errors, or the protocol did "
        "otherwise than\nthe count of nodes: one of the two is wrong.\n";
  }
  return output;
}

}  // namespace quorate::sim::availability::report
