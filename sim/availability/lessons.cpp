#include "sim/availability/lessons.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <utility>

#include "sim/availability/analytic.h"
#include "sim/availability/shares.h"
#include "sim/availability/timeline.h"

namespace quorate::sim::availability {
namespace {

std::string printed(double value, int decimals) {
  std::array<char, 64> text{};
  const int length = std::snprintf(text.data(), text.size(), "%.*f", decimals, value);
  return {text.data(), static_cast<std::size_t>(std::max(length, 0))};
}

double minutes_of(const Quorum& quorum) {
  return (1 - analytic(quorum).availability) * hours_per_year * 60;
}

std::string minutes(double value) { return format_figure(value) + " minutes a year"; }

// What the quorum would lose, were there none of one kind of cause.
double minutes_without(const Quorum& quorum, OutageKind kind) {
  Quorum better = quorum;
  std::erase_if(better.causes, [kind](const Cause& cause) { return cause.kind == kind; });
  return minutes_of(better);
}

void tell_single_failures(const ChoiceReport& own, std::vector<std::string>& lessons) {
  std::string single;
  std::size_t pairs = 0;
  std::size_t smallest = own.cuts.empty() ? 0 : own.cuts.front().names.size();
  for (const Cut& cut : own.cuts) {
    if (cut.names.size() == 1) single += (single.empty() ? "" : ", ") + cut.text;
    if (cut.names.size() == smallest) ++pairs;
  }
  if (!single.empty()) {
    lessons.push_back("One failure alone stops signing: " + single + ".");
  } else if (smallest > 1) {
    lessons.push_back("No single failure stops signing; it takes " + std::to_string(smallest) +
                      " at once, in one of " + std::to_string(pairs) +
                      (pairs == 1 ? " way." : " ways."));
  } else if (own.cuts.empty()) {
    lessons.push_back("Nothing in this file stops signing.");
  }
}

void tell_shared(const Quorum& quorum, std::vector<std::string>& lessons) {
  std::string names;
  for (const Cause& cause : quorum.causes) {
    if (cause.kind == OutageKind::shared) names += (names.empty() ? "" : ", ") + cause.name;
  }
  if (names.empty()) return;
  const double all = minutes_of(quorum);
  const double own = (1 - without_shared(quorum).availability) * hours_per_year * 60;
  if (all - own > own) {
    lessons.push_back("What the nodes share costs more than all their own failures: without " +
                      names + " it would be " + minutes(own) + " and not " + format_figure(all) +
                      ". Another node beside the others doesn't mend that; another site does.");
  } else {
    lessons.push_back("What the nodes share (" + names + ") costs " + format_figure(all - own) +
                      " of " + minutes(all) + ".");
  }
}

void tell_costs(const Quorum& quorum, std::vector<std::string>& lessons) {
  const double all = minutes_of(quorum);
  constexpr std::array<std::pair<OutageKind, const char*>, 3> kinds = {
      {{OutageKind::maintenance, "Maintenance"},
       {OutageKind::hsm, "The HSMs"},
       {OutageKind::upgrade, "Upgrades"}}};
  for (const auto& [kind, name] : kinds) {
    const OutageKind wanted = kind;
    const bool is_there = std::ranges::any_of(
        quorum.causes, [wanted](const Cause& cause) { return cause.kind == wanted; });
    if (!is_there) continue;
    const double without = minutes_without(quorum, kind);
    lessons.push_back(std::string(name) + " cost " + format_figure(all - without) + " of " +
                      minutes(all) + " by the formula, which lets them come at random.");
  }
}

void tell_careful(const Scenario& scenario, const ChoiceReport& own,
                  std::vector<std::string>& lessons) {
  bool is_kept = false;
  bool is_careful = false;
  for (const Node& node : scenario.nodes) {
    is_kept = is_kept || node.maintenance;
    is_careful = is_careful || (node.maintenance && node.maintenance->careful);
  }
  if (!is_kept) return;
  if (!is_careful) {
    lessons.push_back(
        "Maintenance here doesn't look whether another node is away. `careful = true` puts it off "
        "to its next turn when one is.");
  } else if (own.minutes_down_per_year < own.analytic_minutes) {
    lessons.push_back(
        "Maintenance is put off while another node is away: " + minutes(own.minutes_down_per_year) +
        ", where the formula, which knows no "
        "such care, says " +
        format_figure(own.analytic_minutes) + ".");
  }
}

void tell_unusual_nodes(const Scenario& scenario, const ChoiceReport& own,
                        std::vector<std::string>& lessons) {
  for (const Node& node : scenario.nodes) {
    if (node.lies) {
      lessons.push_back(
          node.name +
          " sends wrong partial signatures. It is named with evidence, and "
          "no signature is wrong for it; but it counts as a node that is always away.");
    }
    if (node.slow) {
      lessons.push_back(node.name + " is " + std::to_string(node.slow->factor) + " times slower" +
                        (node.slow->phases ? " at times" : "") +
                        ". The others are asked instead: half of the requests take less than " +
                        printed(own.latency_ms.p50, 0) + " ms, 99 of 100 less than " +
                        printed(own.latency_ms.p99, 0) + " ms.");
    }
  }
}

void tell_refreshes(const RefreshFigures& refresh, std::vector<std::string>& lessons) {
  lessons.push_back("A node may be away for " + format_hours(refresh.may_be_away_hours) +
                    " and raise no alert by itself. After " +
                    format_hours(alert_age * refresh.every_hours) +
                    " at the latest the shares are reported as old, and after " +
                    format_hours(reshare_age * refresh.every_hours) +
                    " a reshare without it is advised. Signing never waits for a refresh.");
}

void tell_losses(const LossFigures& loss, std::vector<std::string>& lessons) {
  lessons.push_back("By the formula a lost HSM leaves its node without a share for " +
                    format_hours(loss.mean_hours_without_share.analytic) +
                    ", and such losses cost " + minutes(loss.minutes_down_per_year.analytic) + ".");
  const double rate = loss.roots_lost_per_year.analytic;
  if (rate == 0) return;
  lessons.push_back(
      "Too few shares are left, and the root is lost for good, " +
      (rate < 1e-6 ? "less than once in a million" : "once in " + format_figure(1 / rate)) +
      " years by the formula; more often if HSMs can die together. No minute above counts "
      "the time until verifiers trust a new key.");
}

void tell_one_more(const Scenario& scenario, const Quorum& quorum,
                   std::vector<std::string>& lessons) {
  const Threshold own = quorum.choice();
  if (own.members >= nodes_limit) return;
  const Threshold more{own.threshold, static_cast<std::uint16_t>(own.members + 1)};
  const double before = minutes_of(quorum);
  const double after = minutes_of(quorum_of(scenario, more));
  lessons.push_back("One more node, at a site of its own (" + said(more) +
                    "): " + format_figure(after) + " minutes a year by the formula, and not " +
                    format_figure(before) + ".");
}

}  // namespace

std::string said(const Threshold& choice) {
  return std::to_string(choice.threshold) + " of " + std::to_string(choice.members);
}

std::string format_figure(double value) {
  if (value == 0) return "0";
  const double size = std::abs(value);
  if (size < 0.00001) return "0.00000";
  int decimals = 0;
  if (size < 100) decimals = 2 - static_cast<int>(std::floor(std::log10(size)));
  if (size >= 10 && size < 100) decimals = 1;
  std::string text = printed(value, std::clamp(decimals, 0, 6));
  if (size < 1000) return text;
  for (std::size_t index = text.size(); index > 3;) {
    index -= 3;
    if (index > (value < 0 ? 1U : 0U)) text.insert(index, ",");
  }
  return text;
}

std::string format_hours(double hours) {
  if (hours == 0) return "0";
  const double seconds = hours * 3600;
  if (seconds < 1) return format_figure(seconds * 1000) + " ms";
  if (seconds < 90) return printed(seconds, seconds < 10 ? 1 : 0) + " s";
  if (seconds < 90 * 60) return printed(seconds / 60, seconds < 600 ? 1 : 0) + " min";
  if (hours < 72) return printed(hours, hours < 10 ? 1 : 0) + " h";
  return printed(hours / 24, 1) + " days";
}

std::string answer(const Scenario& scenario, const ChoiceReport& own) {
  const std::size_t fewest = own.cuts.empty() ? 0 : own.cuts.front().names.size();
  std::string text = scenario.is_guessed ? "With guessed failure rates, this" : "This";
  text += " quorum of " + said(own.choice);
  const std::vector<std::string> unrated = unrated_single_failures(scenario);
  if (!unrated.empty())
    text +=
        " stops if " + unrated.front() + " fails, which the file gives no rate. Without that, it";
  if (fewest == 1) text += " stops at a single failure, such as " + own.cuts.front().text + ", and";
  if (unrated.empty() && fewest == 2) text += " survives any single failure, and";
  if (unrated.empty() && fewest > 2)
    text += " survives any " + std::to_string(fewest - 1) + " failures at once, and";
  text += own.minutes_down_per_year == 0
              ? " had no outage in the simulated years"
              : " can't sign for about " + minutes(own.minutes_down_per_year);
  // Outages are rare, so the mean alone would seem more exact than it is.
  return text + " (with 95 % confidence, at most " +
         minutes((1 - own.ci95_low) * hours_per_year * 60) + ").";
}

std::vector<std::string> lessons(const Scenario& scenario,
                                 const std::vector<ChoiceReport>& choices) {
  std::vector<std::string> lessons;
  const ChoiceReport& own = choices.front();
  const Quorum quorum = quorum_of(scenario, own.choice);
  tell_single_failures(own, lessons);
  tell_shared(quorum, lessons);
  tell_costs(quorum, lessons);
  tell_careful(scenario, own, lessons);
  tell_unusual_nodes(scenario, own, lessons);
  if (own.shares.refresh) tell_refreshes(*own.shares.refresh, lessons);
  if (own.shares.loss) tell_losses(*own.shares.loss, lessons);
  tell_one_more(scenario, quorum, lessons);
  return lessons;
}

}  // namespace quorate::sim::availability
