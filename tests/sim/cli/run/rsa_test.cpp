#include <gtest/gtest.h>

#include "sim/cli/run/simulation.h"

namespace quorate::sim {
namespace {

Overrides with_rsa() {
  Overrides overrides;
  overrides.workloads.emplace();
  overrides.rsa = true;
  overrides.requests = 6;
  overrides.epochs = false;
  return overrides;
}

TEST(RsaRuns, HonestDealsBecomeRootsAndThoseOfLiarsDoNot) {
  std::map<std::string, std::uint64_t> ended;
  Overrides overrides = with_rsa();
  overrides.nodes = 4;
  for (Seed seed = 1; seed <= 12; ++seed) {
    const RunResult result = simulate(draw_plan(seed, overrides), {});
    for (const Violation& broken : result.violations) ADD_FAILURE() << seed << ": " << broken.what;
    for (const auto& [how, count] : result.changes) ended[how] += count;
  }
  for (const char* how : {"RSA deal", "RSA import", "RSA deal refused"})
    EXPECT_GT(ended[how], 0U) << how;
}

TEST(RsaRuns, ALiarIsConvictedExactlyWhereItHasSignedItsOwnGuilt) {
  const std::map<std::string, bool> is_provable = {{"rsa-wrong-partial", true},
                                                   {"rsa-right-when-asked", true},
                                                   {"rsa-zero", true},
                                                   {"rsa-no-proof", false},
                                                   {"rsa-negated", false}};
  for (const auto& [strategy, is_convicted] : is_provable) {
    Overrides overrides = with_rsa();
    overrides.nodes = 3;
    overrides.threshold = 2;
    overrides.liars = 1;
    overrides.strategies = {strategy};
    overrides.ceremonies = false;
    overrides.keep_faults.emplace();
    const RunResult result = simulate(draw_plan(1, overrides), {});
    EXPECT_TRUE(result.violations.empty()) << strategy;
    EXPECT_GT(result.signatures, 2U) << strategy;
    EXPECT_EQ(result.convictions > 0, is_convicted) << strategy;
  }
}

TEST(RsaRuns, ARootSignsThroughItsEpochsAndEvictsWhoDealsFalsely) {
  Overrides overrides = with_rsa();
  overrides.epochs = true;
  overrides.nodes = 3;
  overrides.threshold = 2;
  overrides.liars = 1;
  overrides.strategies = {"rsa-wrong-sub-share"};
  std::uint64_t convictions = 0;
  for (Seed seed = 1; seed <= 4; ++seed) {
    const RunResult result = simulate(draw_plan(seed, overrides), {});
    for (const Violation& broken : result.violations) ADD_FAILURE() << seed << ": " << broken.what;
    convictions += result.convictions;
  }
  EXPECT_GT(convictions, 0U);
}

TEST(RsaRuns, OneSeedHasOneTrace) {
  const RunPlan plan = draw_plan(3, with_rsa());
  const RunResult first = simulate(plan, {});
  EXPECT_EQ(simulate(plan, {}).hash, first.hash);
}

}  // namespace
}  // namespace quorate::sim
