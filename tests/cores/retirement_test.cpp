// A root that is turned off.

#include "tests/cores/epochs_fixture.h"

namespace quorate::testing {

namespace {

namespace calls = ceremony::call;
using What = ceremony::Retirement::What;

class Retiring : public EpochsFixture {
 protected:
  calls::Retire word(What what, std::uint64_t lasts_s = 3600) const {
    const ceremony::Retirement body{what, root.root_id(), begin_of_time_s + 1000,
                                    begin_of_time_s + 1000 + lasts_s};
    calls::Retire signed_word{encode(body), {}, administrator.sshsig("quorate-operator", id(body))};
    if (what != What::take_back)
      signed_word.administrators = {administrator.sshsig("quorate-retire", encode(body))};
    return signed_word;
  }
};

TEST_F(Retiring, ADrillNamesWhoAskedAndEndsByItself) {
  EXPECT_EQ(step(0, word(What::drill, 86'401)), "outside_window");
  EXPECT_EQ(step(0, word(What::drill)), "taken");
  EXPECT_EQ(signing(root, {0, 1}), "signed");
  clock_ms += 1'000'000;
  EXPECT_TRUE(line_at(0).lifecycle.turned_away.empty());
  EXPECT_EQ(signing(root, {0, 1}), "root_retired");
  restart(0);
  EXPECT_EQ(line_at(0).state.text(), "retiring");
  clock_ms += 3'600'000;
  EXPECT_EQ(signing(root, {0, 1}), "signed");
  EXPECT_EQ(line_at(0).lifecycle.turned_away, std::vector<std::string>{"desk"});
  EXPECT_EQ(step(1, word(What::drill)), "outside_window");
}

TEST_F(Retiring, TakesAdministratorsAndTheOperator) {
  const calls::Retire whole = word(What::retire);
  EXPECT_EQ(step(0, calls::Retire{whole.retirement, {}, whole.operator_confirmation}),
            "administrators_missing");
  EXPECT_EQ(step(0, calls::Retire{whole.retirement, whole.administrators}), "operator_missing");
  EXPECT_EQ(
      step(0, calls::Retire{word(What::take_back).retirement, {}, whole.operator_confirmation}),
      "operator_missing");
  clock_ms += 1'000'000;
  EXPECT_EQ(signing(root, {0, 1}), "signed");
}

TEST_F(Retiring, AllShareKeysGoAfterAWeekAndNothingBringsTheRootBack) {
  const auto withheld = certify(refresh(root));
  step(0, word(What::retire));
  clock_ms += 7 * day_ms - 1000;
  EXPECT_EQ(signing(root, {0}), "root_retired");
  EXPECT_EQ(hosts[0]->token.keys(), 3U);
  clock_ms += 1000;
  hosts[0]->core().handle({}, now());
  EXPECT_EQ(hosts[0]->token.keys(), 1U);
  restart(0);
  EXPECT_EQ(line_at(0).state.text(), "retired");
  for (const ceremony::Call& what :
       std::vector<ceremony::Call>{calls::Activate{withheld}, word(What::take_back),
                                   opening(reshare(root, 2, {0, 1})), opening(creation("files"))}) {
    EXPECT_EQ(step(0, what), "root_retired");
  }
}

TEST_F(Retiring, AClockThatJumpsAheadDestroysNothingForAnHour) {
  step(0, word(What::retire));
  node::Now wrong = now();
  wrong.wall_ms += 365 * day_ms;
  hosts[0]->core().handle({}, wrong);
  EXPECT_EQ(hosts[0]->token.keys(), 2U);
}

TEST_F(Retiring, WhatIsRejectedStaysSoAsLongAsItCouldBeTaken) {
  const calls::Retire whole = word(What::retire, 10'000'000);
  step(0, calls::Retire{whole.retirement, whole.administrators});
  const ceremony::Id id = describe(0).waiting.at(0).id;
  step(0, calls::Reject{id, administrator.sshsig("quorate-reject", id)});
  clock_ms += 60 * day_ms;
  EXPECT_EQ(step(0, whole), "ceremony_ended");
}

TEST_F(Retiring, WhatIsTakenBackEndsNothingShownAgainOrLater) {
  step(0, word(What::retire));
  for (const std::size_t host : Hosts{0, 1}) {
    EXPECT_EQ(step(host, word(What::take_back)), "taken_back");
    EXPECT_EQ(step(host, word(What::retire)), "taken_back");
  }
  clock_ms += 8 * day_ms;
  EXPECT_EQ(signing(root, {0, 1}), "signed");
}

}  // namespace

}  // namespace quorate::testing
