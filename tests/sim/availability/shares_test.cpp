// Refreshes and repairs: the simulation against the formulas, and both against arithmetic.

#include "sim/availability/shares.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/availability/availability.h"
#include "sim/availability/report.h"
#include "sim/availability/timeline.h"

namespace quorate::sim::availability {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* weekly = ", refresh_every='7d'";
constexpr const char* fragile = ", mtbf='10d', mttr='3d', hsm_loss={ mtbf='60d', mttr='5d' }";

// 2 of 3.
std::string trio(const std::string& of_root, const std::string& of_each,
                 const std::string& of_a = "") {
  return "root = { threshold=2" + of_root + " }\nnode = [{ name='a'" + of_each + of_a +
         " }, { name='b'" + of_each + " }, { name='c'" + of_each + " }]\n";
}

ShareFigures lived(const std::string& text, const Threshold& choice = {2, 3}) {
  return share_figures(quorum_of(load(text, "test.toml").value(), choice), {100, 20, 1});
}

void expect_within(double share, const Compared& figure) {
  EXPECT_GT(figure.analytic, 0);
  EXPECT_NEAR(figure.simulated, figure.analytic, share * figure.analytic);
}

TEST(Refreshes, WhereNothingFailsOnlyTheTimerIsWaitedFor) {
  const ShareFigures figures = lived(trio(weekly, ""));
  EXPECT_FALSE(figures.loss);
  EXPECT_NEAR(figures.refresh.value().refreshes_per_year, 8766 / 168.5, 0.05);
  EXPECT_NEAR(figures.refresh->mean_age_hours, 168.5 / 2, 0.1);
  EXPECT_GT(figures.refresh->oldest_hours, 169);
  EXPECT_LT(figures.refresh->oldest_hours, 170);
}

TEST(Refreshes, TheLengthOfAnAbsenceDecidesAlertAndAdvice) {
  const auto away = [](const std::string& length) {
    return lived(trio(weekly, "", ", maintenance={ every='1y', lasts='" + length + "' }"))
        .refresh.value();
  };
  EXPECT_EQ(away("164h").may_be_away_hours, 164);
  EXPECT_EQ(away("164h").alerts_per_year.simulated, 0);
  EXPECT_EQ(away("13d").reshares_advised_per_year.simulated, 0);
  EXPECT_EQ(away("337h").alerts_per_year.simulated, 1);
  EXPECT_NEAR(away("337h").alerts_per_year.analytic, 1, 1e-9);
  EXPECT_EQ(away("505h").reshares_advised_per_year.simulated, 1);
}

TEST(Refreshes, AlertsComeAsOftenAsTheFormulaSays) {
  for (const std::string away :
       {"mtbf='2y', mttr='10d'", "mtbf='2y', mttr='17d', down='fixed'",
        "mtbf='2y', mttr='10d', down='log-normal'", "hsm_loss={ mtbf='2y', mttr='7d' }"}) {
    SCOPED_TRACE(away);
    const RefreshFigures figures =
        lived(trio(", refresh_every='7d', repair_takes='3d'", ", " + away)).refresh.value();
    expect_within(0.005, figures.all_there);
    expect_within(0.12, figures.alerts_per_year);
    expect_within(0.2, figures.reshares_advised_per_year);
  }
}

TEST(Repairs, MakeNewSharesToo) {
  const ShareFigures figures =
      lived(trio(", refresh_every='1y'", "", ", hsm_loss={ mtbf='10d', mttr='1h' }"));
  EXPECT_EQ(figures.refresh.value().refreshes_per_year, 0);
  EXPECT_NEAR(figures.refresh->mean_age_hours, 240, 10);
  EXPECT_EQ(figures.loss.value().roots_lost_per_year.analytic, 0);
}

TEST(Repairs, LossesCostWhatTheFormulaSays) {
  const std::string text = trio(", repair_takes='4d'", ", hsm_loss={ mtbf='90d', mttr='6d' }");
  for (const Threshold choice : {Threshold{2, 3}, Threshold{3, 3}, Threshold{3, 5}}) {
    const LossFigures figures = lived(text, choice).loss.value();
    expect_within(0.03, figures.losses_per_year);
    expect_within(0.03, figures.mean_hours_without_share);
    expect_within(0.1, figures.minutes_down_per_year);
    expect_within(0.1, figures.roots_lost_per_year);
  }
  // Each of three is lost once in 100 days, for 10; fatal while exactly one of two others is.
  EXPECT_NEAR(lived(text).loss->roots_lost_per_year.analytic, 3 * 3.6525 * 2 * 0.1 * 0.9, 1e-9);
}

TEST(Repairs, LossesCenturiesApartDoNotWrapTheClock) {
  const Quorum quorum =
      quorum_of(load(trio("", ", hsm_loss={ mtbf='500y', mttr='1d' }"), "t").value(), {2, 3});
  expect_within(0.1, share_figures(quorum, {100, 2000, 1}).loss.value().losses_per_year);
}

TEST(Repairs, WaitForTheMachineAndForAThresholdOfShares) {
  const Quorum quorum = quorum_of(load(trio("", fragile), "t").value(), {2, 3});
  Timeline timeline(quorum, 1);
  unsigned postponed = 0;
  unsigned repaired = 0;
  while (timeline.next() < 50 * year) {
    const bool was_lost = timeline.is_root_lost();
    timeline.advance();
    if (quorum.causes[timeline.latest()].kind != OutageKind::loss) continue;
    if (timeline.was_put_off()) ++postponed;
    if (was_lost || timeline.is_there(timeline.latest())) continue;
    ++repaired;
    ASSERT_EQ(timeline.conditions(), Conditions(3));  // of 2 of 3 that is everybody
  }
  EXPECT_GT(postponed, 200U);
  EXPECT_GT(repaired, 500U);
}

TEST(ShareReports, HaveTheFiguresOnlyWhereTheScenarioAsks) {
  AvailabilityOptions options;
  options.years = 2;
  options.seeds = 2;
  options.requests = 20;
  const Scenario scenario = load(trio(weekly, ", hsm_loss={ mtbf='30d', mttr='9d' }"), "t").value();
  const AvailabilityReport with = availability(scenario, options).value();
  const AvailabilityReport without = availability(load(trio("", ""), "t").value(), options).value();
  EXPECT_TRUE(with.holds());
  for (const auto form : {report::text, report::html}) {
    for (const char* words : {"How old shares get", "What losing an HSM costs", "may be away"}) {
      EXPECT_THAT(form(with), HasSubstr(words));
      EXPECT_THAT(form(without), Not(HasSubstr(words)));
    }
  }
  EXPECT_THAT(report::json(without), Not(HasSubstr("refresh")));
  const auto choice = nlohmann::json::parse(report::json(with)).at("choices").at(0);
  EXPECT_EQ(choice.at("refresh").at("every_hours"), 168);
  // Nothing else fails here: the real coordinator stops just when shares are missing.
  const double minutes = choice.at("hsm_loss").at("minutes_down_per_year").at("simulated");
  EXPECT_GT(minutes, 0);
  EXPECT_NEAR(minutes, with.choices.front().minutes_down_per_year, 0.01);
  EXPECT_THAT(story(scenario).value(), HasSubstr("the root is lost for good"));
}

TEST(ShareReports, WrongKeysAreNamed) {
  for (const auto& [text, key] : std::vector<std::pair<std::string, std::string>>{
           {trio(", refresh_every='1h'", ""), "refresh_every"},
           {trio(", refresh_every='300y'", ""), "refresh_every"},
           {trio(", repair_takes='2y'", ""), "repair_takes"},
           {trio("", ", hsm_loss={ mtbf='5y' }"), "mttr"},
           {trio("", ", hsm_loss={ mtbf='5y', mttr='2y' }"), "mttr"},
           {trio("", ", hsm_loss={ mtbf='5m', mttr='1d' }"), "mtbf"},
           {trio("", ", hsm_loss={ mtbf='5y', mttr='1d', spare=1 }"), "spare"}}) {
    const Result<Scenario> loaded = load(text, "t");
    ASSERT_FALSE(loaded.has_value()) << text;
    EXPECT_THAT(loaded.error().message, HasSubstr(key));
  }
}

}  // namespace
}  // namespace quorate::sim::availability
