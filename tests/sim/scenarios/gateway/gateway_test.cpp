// The real verifier and the second evaluator before the same callers: P12, without a run around it.

#include "sim/scenarios/gateway/gateway.h"

#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crypto/base/plant.h"
#include "sim/scenarios/gateway/tricks.h"
#include "tests/support/planted.h"

namespace quorate::sim {
namespace {

constexpr std::uint64_t begin_s = 1'800'000'000;

TEST(SimulatedSessions, AreDecidedAsTheSecondEvaluatorDoes) {
  for (Seed seed = 1; seed <= 100; ++seed)
    EXPECT_EQ(play_working_day(seed, begin_s), std::nullopt) << seed;
}

struct Count {
  int let_in = 0;
  int turned_away = 0;
};

struct Outcome {
  std::map<std::string_view, Count> tricks;          // as the real verifier decided
  std::map<std::string_view, std::string> disputed;  // with a word on it
};

Outcome receive(Seed seeds) {
  Outcome out;
  for (Seed seed = 1; seed <= seeds; ++seed) {
    Gateway gateway(seed, begin_s);
    SlowGateway second = gateway.described();
    Callers callers(seed, gateway.described());
    for (std::uint64_t caller = 0; caller < 40; ++caller) {
      const std::uint64_t now_s = begin_s + caller / 4 * 3600;
      const GatewayCall call = callers.next(now_s);
      const attestation::Decision decision = gateway.decide(call.envelope, now_s);
      second.now_s = now_s;
      const std::string objection = second.admit(call.envelope);
      Count& count = out.tricks[call.trick];
      ++(decision.is_allowed() ? count.let_in : count.turned_away);
      if (decision.is_allowed() != objection.empty()) {
        out.disputed[call.trick] = "seed " + std::to_string(seed) + ", " +
                                   gateway.described().rule.text() + ": " + objection + " | " +
                                   attestation::to_json(decision);
      }
    }
  }
  return out;
}

TEST(AGateway, DecidesAsTheSecondEvaluatorDoes) {
  const Outcome outcome = receive(60);
  for (const auto& [trick, what] : outcome.disputed) ADD_FAILURE() << trick << ": " << what;

  // They also agree where nobody gets in, or everybody.
  EXPECT_EQ(outcome.tricks.size(), tricks().size());
  const Count sound = outcome.tricks.at("none");
  EXPECT_GT(sound.let_in, 3 * sound.turned_away);  // now and then its list is too old
  for (const char* trick : {"another-holder", "another-thing", "another-type", "changed-afterwards",
                            "revoked-person", "signed-as-another-type"}) {
    EXPECT_EQ(outcome.tricks.at(trick).let_in, 0) << trick;
  }
  for (const char* trick :
       {"another-audience", "another-challenge", "few-operators", "of-yesterday",
        "one-root-in-all-names", "replay", "some-roots", "too-early", "too-late", "too-long"}) {
    EXPECT_GT(outcome.tricks.at(trick).let_in, 0) << trick;
    EXPECT_GT(outcome.tricks.at(trick).turned_away, 0) << trick;
  }
}

#if QUORATE_PLANT
using plant::Planted;

TEST(AGateway, ThatTakesTheKeyidForTheRootIsFoundOut) {
  const Planted planted(plant::Bug::trusted_keyid);
  EXPECT_FALSE(receive(10).disputed.empty());
}

TEST(AGateway, ThatCountsOneOperatorTwiceIsFoundOut) {
  const Planted planted(plant::Bug::roots_as_operators);
  EXPECT_FALSE(receive(40).disputed.empty());
}
#endif

}  // namespace
}  // namespace quorate::sim
