// The report as one HTML file. It loads nothing: whoever gets it by mail sees what was sent.

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/availability/availability.h"
#include "sim/availability/lessons.h"
#include "sim/availability/report.h"

namespace quorate::sim::availability::report {

// Plots as SVG, to stand inside a page: they take its colours and its type.

namespace {

constexpr std::size_t max_cuts = 15;

constexpr const char* style = R"(<style>
:root { color-scheme: light dark; --ink: #1d2126; --soft: #5a636e; --page: #fff; --rule: #d9dee4;
  --panel: #f5f7f9; --bad: #c6382c; --good: #1f7a4d; --c0: #1f6fb2; --c1: #c25e00; --c2: #2e8540;
  --c3: #8a4fbf; --c4: #b0356f; --c5: #6b6b00; }
@media (prefers-color-scheme: dark) { :root { --ink: #e4e8ec; --soft: #9aa5b1; --page: #14181c;
  --rule: #343c45; --panel: #1d2329; --bad: #ff7b6b; --good: #5fd39a; --c0: #6db5f2; --c1: #ffa657;
  --c2: #6fd58a; --c3: #c79bff; --c4: #ff8fc0; --c5: #d6d65c; } }
* { box-sizing: border-box; }
body { margin: 0 auto; padding: 1.5rem 1rem 3rem; max-width: 60rem; background: var(--page);
  color: var(--ink); font: 1rem/1.5 system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", "DejaVu Sans", sans-serif; }
h1 { font-size: 1.6rem; line-height: 1.2; margin: 0 0 .25rem; }
h2 { font-size: 1.15rem; margin: 2.25rem 0 .5rem; }
p { margin: .5rem 0; } .soft, caption, figcaption { color: var(--soft); font-size: .9rem; }
.headline { display: flex; flex-wrap: wrap; gap: .75rem; margin: 1.25rem 0 0; padding: 0; list-style: none; }
.headline li { flex: 1 1 9.5rem; background: var(--panel); border-radius: .5rem; padding: .6rem .8rem; }
.headline b { display: block; font-size: 1.35rem; line-height: 1.3; font-variant-numeric: tabular-nums; }
.headline span { color: var(--soft); font-size: .85rem; }
.scroll { overflow-x: auto; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; font-size: .95rem; }
caption { text-align: left; padding: 0 0 .4rem; }
th, td { padding: .35rem .6rem; text-align: right; border-bottom: 1px solid var(--rule); vertical-align: top; }
td { white-space: nowrap; } td.words { white-space: normal; }
th { font-weight: 600; } tbody th { min-width: 4.5em; } thead th { vertical-align: bottom; }
th:first-child, td:first-child { text-align: left; padding-left: 0; }
.warn { border-left: .3rem solid var(--bad); background: var(--panel); padding: .6rem .8rem; }
.agrees { color: var(--good); } .differs { color: var(--bad); font-weight: 700; }
figure { margin: .75rem 0 1.25rem; } svg { width: 100%; height: auto; display: block; }
svg text { fill: var(--soft); font-size: 13px; font-family: inherit; }
svg .grid { stroke: var(--rule); stroke-width: 1; } svg .limit { stroke: var(--bad); stroke-width: 1.5; stroke-dasharray: 5 4; }
svg .level { fill: none; stroke: var(--c0); stroke-width: 1.6; } svg .bad { fill: var(--bad); opacity: .55; }
svg .line { fill: none; stroke-width: 2.2; stroke-linejoin: round; }
.line-0 { stroke: var(--c0); } .line-1 { stroke: var(--c1); stroke-dasharray: 9 4; }
.line-2 { stroke: var(--c2); stroke-dasharray: 3 3; } .line-3 { stroke: var(--c3); stroke-dasharray: 12 3 3 3; }
.line-4 { stroke: var(--c4); stroke-dasharray: 6 2; } .line-5 { stroke: var(--c5); stroke-dasharray: 1 4; }
.key { display: flex; flex-wrap: wrap; gap: .2rem 1.2rem; padding: 0; margin: 0; list-style: none; font-size: .9rem; }
.key svg { display: inline-block; width: 2.4rem; height: .7rem; vertical-align: middle; margin-right: .4rem; }
@media (max-width: 640px) {
  svg text { font-size: 23px; } svg .minor { display: none; } svg .level { stroke-width: 2.4; } svg .line { stroke-width: 3.5; }
  table.stack caption { display: block; width: 100%; }
  table.stack thead { position: absolute; left: -9999px; }
  table.stack, table.stack tbody, table.stack tr, table.stack th, table.stack td { display: block; width: 100%; }
  table.stack tr { padding: .5rem 0; border-bottom: 1px solid var(--rule); }
  table.stack th, table.stack td { border: 0; padding: .1rem 0; text-align: right; white-space: normal; overflow: hidden; }
  table.stack th { text-align: left; font-size: 1.05rem; }
  table.stack td::before { content: attr(data-label); float: left; color: var(--soft); padding-right: 1rem; }
}
@media print {
  :root { --ink: #000; --soft: #444; --page: #fff; --rule: #bbb; --panel: #f4f4f4; --bad: #b3261e; --good: #14532d;
    --c0: #14558c; --c1: #a24d00; --c2: #226633; --c3: #6b3aa0; --c4: #902a5a; --c5: #555500; }
  body { max-width: none; padding: 0; font-size: 10pt; } h1 { font-size: 16pt; }
  h2 { font-size: 12pt; margin-top: 14pt; break-after: avoid; } table { font-size: 9pt; }
  figure, tr, .headline, li { break-inside: avoid; } .headline b { font-size: 13pt; } .scroll { overflow: visible; }
}
@page { margin: 16mm; }
</style>
)";

// Text for HTML and SVG.
std::string escaped(const std::string& text) {
  std::string html;
  for (const char character : text) {
    switch (character) {
      case '&': html += "&amp;"; break;
      case '<': html += "&lt;"; break;
      case '>': html += "&gt;"; break;
      case '"': html += "&quot;"; break;
      default: html += character;
    }
  }
  return html;
}

std::string cell(const std::string& label, const std::string& value, const char* kind = "") {
  const std::string named = *kind == '\0' ? "" : std::string(" class=\"") + kind + "\"";
  return "<td" + named + " data-label=\"" + escaped(label) + "\">" + escaped(value) + "</td>";
}

// A table whose rows become cards on a phone: each cell carries its column's name.
class Grid {
 public:
  Grid(const std::string& caption, std::vector<std::string> columns)
      : columns_(std::move(columns)) {
    text_ = "<div class=\"scroll\"><table class=\"stack\"><caption>" + escaped(caption) +
            "</caption>\n<thead><tr>";
    for (const std::string& column : columns_)
      text_ += "<th scope=\"col\">" + escaped(column) + "</th>";
    text_ += "</tr></thead>\n<tbody>\n";
  }
  void add(const std::vector<std::string>& row, const char* last_kind = "") {
    text_ += "<tr><th scope=\"row\">" + escaped(row.front()) + "</th>";
    for (std::size_t i = 1; i < row.size(); ++i) {
      text_ += cell(columns_[i], row[i], i + 1 == row.size() ? last_kind : "");
    }
    text_ += "</tr>\n";
  }
  std::string text() const { return text_ + "</tbody></table></div>\n"; }

 private:
  std::vector<std::string> columns_;
  std::string text_;
};

std::string headline(const ChoiceReport& own) {
  const auto tile = [](const std::string& figure, const std::string& caption) {
    return "<li><b>" + escaped(figure) + "</b><span>" + escaped(caption) + "</span></li>\n";
  };
  return "<ul class=\"headline\">\n" +
         tile(percent(own.availability), "of the time " + said(own.choice) + " can sign") +
         tile(format_figure(own.minutes_down_per_year) + " min", "a year without signing") +
         tile(format_hours(own.longest_outage_hours), "the longest outage of all") +
         tile(milliseconds(own.latency_ms.p50) + " ms",
              "half of the requests; 99 in 100: " + milliseconds(own.latency_ms.p99) + " ms") +
         "</ul>\n";
}

std::string lessons(const AvailabilityReport& report) {
  std::string html = "<h2>What one learns</h2>\n<ul>\n";
  for (const std::string& lesson : report.lessons) html += "<li>" + escaped(lesson) + "</li>\n";
  return html + "</ul>\n";
}

std::string survives(const AvailabilityReport& report) {
  Grid grid("Simulated: " + std::to_string(report.years) + " years, " +
                std::to_string(report.seeds) + " times over, for each choice.",
            {"t of n", "Availability", "95 % interval", "Minutes a year", "Outages a year",
             "Mean outage", "Longest"});
  for (const ChoiceReport& choice : report.choices) {
    grid.add({said(choice.choice), percent(choice.availability),
              percent(choice.ci95_low) + " – " + percent(choice.ci95_high),
              format_figure(choice.minutes_down_per_year), format_figure(choice.outages_per_year),
              format_hours(choice.mean_outage_hours), format_hours(choice.longest_outage_hours)});
  }
  return "<h2>What it survives</h2>\n" + grid.text();
}

std::string formula(const AvailabilityReport& report) {
  Grid grid("By formula, beside which the simulation must stand within four standard errors.",
            {"t of n", "Q", "Minutes a year", "Outages a year", "Mean outage", "Asking all n",
             "Asking t", "Simulation"});
  for (const ChoiceReport& choice : report.choices) {
    const std::string mark = !choice.agrees ? "differs" : choice.is_exact ? "agrees" : "";
    grid.add({said(choice.choice), fixed(choice.analytic, 9),
              format_figure(choice.analytic_minutes), format_figure(choice.analytic_outages),
              format_hours(choice.analytic_mean_outage_hours), fixed(choice.all_asked, 4),
              fixed(choice.exactly_asked, 4), mark.empty() ? "is more exact" : mark},
             mark.c_str());
  }
  return "<h2>The formulas</h2>\n" + grid.text() +
         "<p class=\"soft\">“Asking all n” and “asking t”: the time of the t-th of n answers, and "
         "of "
         "the last of t, if all were exponential with mean 1. Maintenance, upgrades and slow nodes "
         "have no exact formula.</p>\n";
}

constexpr double width = 720;

constexpr double left = 96;  // room for labels, which a phone shows larger

constexpr double right = 24;

std::string at(double value) { return fixed(value, 1); }

std::string line(double x1, double y1, double x2, double y2, const std::string& kind) {
  return "<line class=\"" + kind + "\" x1=\"" + at(x1) + "\" y1=\"" + at(y1) + "\" x2=\"" + at(x2) +
         "\" y2=\"" + at(y2) + "\"/>\n";
}

enum class Anchor { start, middle, end };

std::string label(double x, double y, Anchor anchor, const std::string& text,
                  const std::string& kind = "label") {
  const char* how = anchor == Anchor::start ? "start" : anchor == Anchor::middle ? "middle" : "end";
  return "<text class=\"" + kind + "\" x=\"" + at(x) + "\" y=\"" + at(y) + "\" text-anchor=\"" +
         how + "\">" + escaped(text) + "</text>\n";
}

std::string opened(double height, const std::string& title, const std::string& description) {
  return "<svg viewBox=\"0 0 " + at(width) + " " + at(height) +
         "\" role=\"img\" preserveAspectRatio=\"xMidYMid meet\">\n<title>" + escaped(title) +
         "</title>\n<desc>" + escaped(description) + "</desc>\n";
}

// The share of requests that took longer than so many milliseconds, a line for each choice. Both
// axes are logarithmic, because what matters is the slow end.
std::string latencies(const std::vector<ChoiceReport>& choices) {
  constexpr double top = 16;
  constexpr double height = 300;
  constexpr double bottom = 44;
  constexpr double rarest = 4;  // one of 10^4
  double min_value = 1e9;
  double max_value = 1;
  for (const ChoiceReport& choice : choices) {
    for (const Share& share : choice.latencies) {
      min_value = std::min(min_value, std::max(share.at, 0.1));
      if (share.below < 1 - std::pow(10, -rarest)) max_value = std::max(max_value, share.at);
    }
  }
  const double from = std::floor(std::log10(min_value) * 2) / 2;
  const double to = std::max(from + 0.5, std::ceil(std::log10(max_value * 1.05) * 2) / 2);
  const auto x = [&](double ms) {
    const double position = (std::log10(std::max(ms, 0.1)) - from) / (to - from);
    return left + std::clamp(position, 0.0, 1.0) * (width - left - right);
  };
  const auto y = [&](double above) {
    const double position = above <= 0 ? rarest : std::min(rarest, -std::log10(above));
    return top + position / rarest * (height - top - bottom);
  };
  std::string html = opened(height, "How long requests took",
                            "For each choice, the share of requests that took longer than the time "
                            "on the horizontal axis.");
  const char* const names[] = {"all", "1 in 10", "1 in 100", "1 in 10³", "1 in 10⁴"};
  for (int i = 0; i <= 4; ++i) {
    const double above = std::pow(10, -i);
    html += line(left, y(above), width - right, y(above), "grid");
    html += label(left - 6, y(above) + 5, Anchor::end, names[i]);
  }
  for (int decade = static_cast<int>(std::floor(from)); decade <= static_cast<int>(to); ++decade) {
    for (const int digit : {1, 2, 5}) {
      const double ms = digit * std::pow(10, decade);
      if (std::log10(ms) < from - 0.001 || std::log10(ms) > to + 0.001) continue;
      html += line(x(ms), top, x(ms), height - bottom, "grid");
      if (digit == 1 || to - from < 2.1) {
        html += label(x(ms), height - bottom + 18, Anchor::middle,
                      ms < 1 ? fixed(ms, 1) : fixed(ms, 0), digit == 1 ? "label" : "label minor");
      }
    }
  }
  html += label((left + width - right) / 2, height - 6, Anchor::middle, "milliseconds");
  for (std::size_t i = 0; i < choices.size(); ++i) {
    if (choices[i].latencies.empty()) continue;
    std::string path = "M" + at(x(choices[i].latencies.front().at)) + " " + at(y(1));
    double before = 1;
    for (const Share& share : choices[i].latencies) {
      path += "L" + at(x(share.at)) + " " + at(y(before));
      before = 1 - share.below;
      path += "L" + at(x(share.at)) + " " + at(y(before));
    }
    html += "<path class=\"line line-" + std::to_string(i % 6) + "\" d=\"" + path + "\"/>\n";
  }
  return html + "</svg>\n";
}

std::string speed(const AvailabilityReport& report) {
  Grid grid("Milliseconds from asking to a verified signature, of requests that were signed.",
            {"t of n", "p50", "p95", "p99", "p99.9", "A second session", "Failed though able",
             "Requests tried"});
  for (const ChoiceReport& choice : report.choices) {
    grid.add({said(choice.choice), milliseconds(choice.latency_ms.p50),
              milliseconds(choice.latency_ms.p95), milliseconds(choice.latency_ms.p99),
              milliseconds(choice.latency_ms.p999), percent(choice.second_session),
              percent(choice.failed_while_able), std::to_string(choice.requests)});
  }
  std::string html = "<h2>How fast it is</h2>\n" + grid.text() +
                     "<figure>\n<figcaption>Share of requests that took longer. A line that falls "
                     "early and steeply is good.</figcaption>\n" +
                     latencies(report.choices) + "<ul class=\"key\">\n";
  for (std::size_t i = 0; i < report.choices.size(); ++i) {
    html += "<li><svg viewBox=\"0 0 38 10\" aria-hidden=\"true\"><path class=\"line line-" +
            std::to_string(i % 6) + "\" d=\"M0 5H38\"/></svg>" + said(report.choices[i].choice) +
            "</li>\n";
  }
  html += "</ul>\n</figure>\n";
  if (report.choices.front().burst_ms.p50 <= 0) return html;
  Grid burst("Of a burst of requests at once, milliseconds.", {"t of n", "p50", "p95", "p99"});
  for (const ChoiceReport& choice : report.choices) {
    burst.add({said(choice.choice), milliseconds(choice.burst_ms.p50),
               milliseconds(choice.burst_ms.p95), milliseconds(choice.burst_ms.p99)});
  }
  return html + burst.text();
}

std::string stops(const ChoiceReport& own) {
  std::string html = "<h2>What stops signing (" + said(own.choice) + ")</h2>\n";
  if (own.cuts.empty()) return html + "<p>Nothing in this file.</p>\n";
  Grid grid(
      "The smallest sets of failures that together stop it; fewest failures first, then by "
      "minutes.",
      {"Together", "Failures", "Minutes a year"});
  for (std::size_t i = 0; i < std::min(own.cuts.size(), max_cuts); ++i) {
    const Cut& cut = own.cuts[i];
    grid.add({cut.text, std::to_string(cut.names.size()), format_figure(cut.minutes_per_year)});
  }
  html += grid.text();
  if (own.cuts.size() > max_cuts) {
    html += "<p class=\"soft\">And " + std::to_string(own.cuts.size() - max_cuts) + " more.</p>\n";
  }
  return html;
}

std::string shares(const AvailabilityReport& report) {
  std::string html;
  for (const ShareTable& table : share_tables(report)) {
    Grid grid(table.caption, table.columns);
    for (const auto& row : table.rows) grid.add(row);
    html += "<h2>" + escaped(table.title) + "</h2>\n" + grid.text();
  }
  return html;
}

constexpr double days_a_year = 365.25;

// How many nodes could sign, through a year; the threshold as a line; red where it isn't reached.
std::string timeline(const ChoiceReport& choice) {
  constexpr double top = 16;
  constexpr double bottom = 30;
  const double members = choice.choice.members;
  const double step = std::clamp(150 / members, 14.0, 34.0);
  const double height = top + step * members + bottom;
  const auto x = [&](double day) { return left + day / days_a_year * (width - left - right); };
  const auto y = [&](double able) { return top + (members - able) * step; };

  std::string html = opened(
      height, "Nodes that could sign, " + said(choice.choice),
      "A year of the simulation, the one with the longest time without signing. Signing needs " +
          std::to_string(choice.choice.threshold) + " nodes.");
  for (unsigned able = 0; able <= choice.choice.members; ++able) {
    html += line(left, y(able), width - right, y(able), "grid");
    if (step > 18 || able % 2 == 0) {
      html += label(left - 8, y(able) + 5, Anchor::end, std::to_string(able));
    }
  }
  for (unsigned month = 0; month <= 12; month += 3) {
    const double day = days_a_year * month / 12;
    html += label(x(day), height - 8,
                  month == 0    ? Anchor::start
                  : month == 12 ? Anchor::end
                                : Anchor::middle,
                  month == 0 ? "month 0" : std::to_string(month));
  }
  std::string path;
  std::string outages;
  for (std::size_t i = 0; i < choice.worst_year.size(); ++i) {
    const Step& current = choice.worst_year[i];
    const double end =
        i + 1 < choice.worst_year.size() ? choice.worst_year[i + 1].day : days_a_year;
    path += (i == 0 ? "M" : "L") + at(x(current.day)) + " " + at(y(current.able)) + "L" +
            at(x(end)) + " " + at(y(current.able));
    if (current.able >= choice.choice.threshold) continue;
    // At least wide enough to be seen.
    outages += "<rect class=\"bad\" x=\"" + at(x(current.day)) + "\" y=\"" + at(top) +
               "\" width=\"" + at(std::max(2.0, x(end) - x(current.day))) + "\" height=\"" +
               at(step * members) + "\"/>\n";
  }
  html += outages + "<path class=\"level\" d=\"" + path + "\"/>\n";
  const double needed = y(choice.choice.threshold - 0.5);
  html += line(left, needed, width - right, needed, "limit");
  return html + "</svg>\n";
}

std::string years(const AvailabilityReport& report) {
  std::string html = "<h2>The worst year</h2>\n";
  for (const ChoiceReport& choice : report.choices) {
    html += "<figure>\n<figcaption>" + said(choice.choice) +
            ": nodes that could sign, in the simulated year with the most time without signing. "
            "Below the dashed line nothing is signed; such times are red.</figcaption>\n" +
            timeline(choice) + "</figure>\n";
  }
  return html;
}

}  // namespace

std::string html(const AvailabilityReport& report) {
  std::string html =
      "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>" +
      escaped(report.title) + ": what the quorum survives</title>\n" + style +
      "</head>\n<body>\n<main>\n<h1>" + escaped(report.title) + "</h1>\n<p><strong>" +
      escaped(report.answer) + "</strong></p>\n<p class=\"soft\">" + escaped(report.file) +
      ", by quorate-sim availability</p>\n";
  if (!report.holds()) {
    html +=
        "<p class=\"warn\" role=\"alert\">Simulation and formula differ by more than four standard "
        "errors, or the protocol did otherwise than the count of nodes: one of the two is "
        "wrong.</p>\n";
  }
  html += headline(report.choices.front()) + lessons(report) + survives(report) +
          stops(report.choices.front()) + shares(report) + speed(report) + years(report) +
          formula(report);
  if (!report.notes.empty()) {
    html += "<h2>Notes</h2>\n<ul>\n";
    for (const std::string& note : report.notes) html += "<li>" + escaped(note) + "</li>\n";
    html += "</ul>\n";
  }
  return html + "</main>\n</body>\n</html>\n";
}

}  // namespace quorate::sim::availability::report
