// Runs in which epochs change, planned by hand: each ceremony ends well in peace, no strategy
// breaks a promise, and the promises are broken where a bug lets a strategy through.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/cli/run/shrink.h"

namespace quorate::sim {
namespace {

using Kind = Change::Kind;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Key;
using testing::Pair;

// 2 of 3; a change every ten minutes, and a request after each.
RunPlan plan_with(const std::vector<Kind>& kinds) {
  RunPlan plan;
  plan.seed = 1;
  plan.nodes = 3;
  plan.threshold = 2;
  plan.clients = 2;
  plan.has_epochs = true;
  plan.length = 2 * day;
  for (const Kind kind : kinds) {
    const std::string number = std::to_string(plan.changes.size());
    const Time at = (plan.changes.size() + 1) * 10 * minute;
    plan.changes.push_back({"change#" + number, at, kind});
    plan.calls.push_back({"request#" + number, at + 10 * second});
  }
  return plan;
}

RunPlan with_liar(const std::string& strategy, const std::vector<Kind>& kinds) {
  RunPlan plan = plan_with(kinds);
  plan.liars = 1;
  plan.strategies = {strategy};
  return plan;
}

RunPlan with_attack(const std::string& strategy, const std::vector<Kind>& kinds, Time at = hour) {
  RunPlan plan = plan_with(kinds);
  plan.attacks = {{"attack#0", at, strategy}};
  return plan;
}

RunResult well(const RunPlan& plan) {
  RunResult result = run_in_child(plan, plant::Bug::none, std::chrono::hours(1)).value();
  for (const Violation& violation : result.violations)
    ADD_FAILURE() << violation.property << ": " << violation.what;
  return result;
}

TEST(Epochs, ChangeByEachCeremonyAndTheRootGoesOnSigning) {
  for (const Kind kind : {Kind::timed_refresh, Kind::reshare, Kind::repair, Kind::restore,
                          Kind::import, Kind::take_back}) {
    const RunResult result = well(plan_with({Kind::refresh, kind}));
    EXPECT_THAT(result.changes, Contains(Pair(std::string(name(kind)), 1)));
    EXPECT_EQ(result.failures, 0U) << name(kind);
  }
}

TEST(Epochs, ClientsFollowPastBrokenConnectionsAndForgedNumbers) {
  Overrides few;
  few.workloads.emplace();
  few.requests = 8;
  few.epochs = true;
  for (const Seed seed : {1654U, 1894U, 112'795U})
    EXPECT_GT(well(draw_plan(seed, few)).signatures, 0U) << seed;
}

TEST(Epochs, ARootThatIsTurnedOffSignsNothing) {
  EXPECT_EQ(well(plan_with({Kind::drill})).failures, 1U);
  EXPECT_EQ(well(plan_with({Kind::retire})).signatures, 0U);
}

TEST(Epochs, AConstantInARefreshIsGuilt) {
  const RunResult result = well(with_liar("refresh-shifts-key", {Kind::refresh}));
  EXPECT_THAT(result.changes, IsEmpty());
  EXPECT_GT(result.convictions, 0U);
}

TEST(Epochs, WhoCheatsIsNamedAndEvictedAllTheSame) {
  for (const char* strategy : {"cheat-when-evicted", "stale-epoch-reshare"}) {
    const RunResult result = well(with_liar(strategy, {Kind::refresh, Kind::eviction}));
    EXPECT_THAT(result.changes, ElementsAre(Key("eviction"), Key("refresh"))) << strategy;
    EXPECT_GT(result.convictions, 0U) << strategy;
  }
}

TEST(Epochs, TheAdversaryMovesOnAfterItsEviction) {
  RunPlan plan = with_liar("bad-new-share", {Kind::eviction, Kind::eviction});
  plan.changes.front().members = {1, 2, 3};
  plan.changes.front().threshold = 2;
  EXPECT_THAT(well(plan).changes, ElementsAre(Pair("eviction", 2)));
}

TEST(Epochs, TwoMessagesOfOneMemberEndTheCeremonyAndTheNextSucceeds) {
  RunPlan plan = with_liar("contradict-itself", {Kind::refresh});
  plan.changes.front().dies_at = 9;  // two of three were sent the deals
  const RunResult result = well(plan);
  EXPECT_EQ(result.convictions, 1U);
  EXPECT_THAT(result.changes, ElementsAre(Key("refresh")));
}

TEST(Epochs, NoClientBreaksAPromise) {
  for (const char* strategy :
       {"restless-timer", "certificate-to-one", "forged-eviction", "former-holder"}) {
    well(with_attack(strategy, {Kind::import}));
  }
  well(with_attack("mix-epochs", {Kind::refresh, Kind::refresh}, 20 * minute));
}

TEST(Epochs, AreNotAddedToAPlanThatWasSpelledOutWithoutThem) {
  Seed seed = 1;
  while (!draw_plan(seed).has_epochs || draw_plan(seed).is_mixed()) ++seed;
  Overrides saved;
  saved.keep_faults.emplace();
  EXPECT_FALSE(draw_plan(seed, saved).has_epochs);
  saved.epochs = true;
  saved.keep_changes = {"change#1"};
  ASSERT_EQ(draw_plan(seed, saved).changes.size(), 1U);
  EXPECT_EQ(draw_plan(seed, saved).changes.front().at, draw_plan(seed).changes[1].at);
}

#if QUORATE_PLANT
std::string broken_by(plant::Bug bug, const RunPlan& plan) {
  const RunResult result = run_in_child(plan, bug, std::chrono::hours(1)).value();
  return result.violations.empty() ? "none" : result.violations.front().property;
}

// The others are files in tests/sim/regressions.
TEST(Epochs, PlantedBugsBreakTheirPromises) {
  using plant::Bug;
  EXPECT_EQ(broken_by(Bug::refresh_with_constant, with_liar("refresh-shifts-key", {Kind::refresh})),
            "P9");
  EXPECT_EQ(broken_by(Bug::unchecked_dealt_constant,
                      with_liar("stale-epoch-reshare", {Kind::refresh, Kind::eviction})),
            "P9");
  EXPECT_EQ(broken_by(Bug::old_share_keys_kept, plan_with({Kind::refresh})), "P7");
  EXPECT_EQ(broken_by(Bug::old_share_keys_kept, plan_with({Kind::retire})), "P7");
  EXPECT_EQ(broken_by(Bug::share_destroyed_at_confirm, plan_with({Kind::refresh})), "P8");
  EXPECT_EQ(broken_by(Bug::unchecked_eviction, with_attack("former-holder", {Kind::import})), "P8");
}
#endif

// Beyond what is promised, so that the secrecy of later epochs is seen to be looked at.
TEST(Epochs, AThresholdOfSharesOfOneEpochIsTheKey) {
  RunPlan plan = with_liar("bad-new-share", {Kind::reshare});
  plan.nodes = 5;
  plan.threshold = 3;
  plan.liars = 2;
  plan.changes.front().members = {0, 1, 2, 3};
  plan.changes.front().threshold = 2;
  EXPECT_TRUE(breaks(run_in_child(plan, plant::Bug::none, std::chrono::hours(1)).value(), "P7"));
}

}  // namespace
}  // namespace quorate::sim
