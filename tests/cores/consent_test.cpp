// Who must agree to new shares: administrators, operators, or a line in node.toml.

#include "tests/cores/epochs_fixture.h"

namespace quorate::testing {

namespace {

namespace calls = ceremony::call;
using Consent = EpochsFixture;

TEST_F(Consent, AReshareWaitsForTheOperatorOfWhoDealsAndOfWhoReceives) {
  const Proposal proposal = reshare(root, 2, {3, 4});
  for (const std::size_t host : Hosts{0, 3}) {
    calls::Open open = opening(proposal);
    for (const Bytes& word : {Bytes(), carol.sshsig("quorate-operator", id(proposal)),
                              administrator.sshsig("quorate-reject", id(proposal)),
                              administrator.sshsig("quorate-operator", root.transcript)}) {
      open.operator_confirmation = word;
      EXPECT_EQ(step(host, open), "operator_missing");
    }
    restart(host);
    EXPECT_EQ(describe(host).waiting.at(0).id, id(proposal));
    EXPECT_EQ(step(host, calls::Hellos{id(proposal), {}}), "ceremony_unknown");
  }
  finish(proposal);
  EXPECT_TRUE(describe(3).waiting.empty());
}

TEST_F(Consent, WhatIsRejectedStaysSoAndMakesRoom) {
  std::vector<Proposal> proposals;
  const auto unaccepted = [&] {
    calls::Open open = opening(proposals.emplace_back(reshare(root, 2, {0, 3})));
    open.operator_confirmation.clear();
    return step(0, open);
  };
  for (int i = 0; i < 4; ++i) EXPECT_EQ(unaccepted(), "operator_missing");
  EXPECT_EQ(unaccepted(), "busy");
  const ceremony::Id first = id(proposals[0]);
  EXPECT_EQ(step(0, calls::Reject{first, administrator.sshsig("quorate-reject", first)}),
            "rejected");
  EXPECT_EQ(step(0, opening(proposals[0])), "ceremony_ended");
  EXPECT_EQ(unaccepted(), "operator_missing");
  clock_ms += 4 * day_ms;
  EXPECT_TRUE(describe(0).waiting.empty());
}

TEST_F(Consent, ATimerGetsOneRefreshAWeekWhereTheOperatorAllowsIt) {
  clock_ms += 8 * day_ms;
  EXPECT_EQ(step(0, opening(timed_refresh(root))), "administrators_missing");
  configure(R"(refresh_every = "7d")");
  Proposal backdated = timed_refresh(root);
  backdated.not_before -= 50'000;
  backdated.not_after -= 50'000;
  EXPECT_EQ(step(0, opening(backdated)), "administrators_missing");
  Proposal skipping = timed_refresh(root);
  ++skipping.target.epoch;
  EXPECT_EQ(step(0, calls::Open{encode(skipping), {}}), "administrators_missing");

  const Record next = finish(timed_refresh(root)).record;
  clock_ms += 6 * day_ms;
  EXPECT_EQ(step(0, opening(timed_refresh(next))), "administrators_missing");
  clock_ms += day_ms;
  EXPECT_EQ(finish(timed_refresh(next)).record.members.epoch, 3U);
}

TEST_F(Consent, WhatPeopleSignedGoesBeforeATimer) {
  configure(R"(refresh_every = "7d")");
  clock_ms += 8 * day_ms;
  const Proposal timed = timed_refresh(root);
  EXPECT_EQ(step(0, opening(timed)), "message");
  EXPECT_EQ(step(0, opening(timed_refresh(root))), "administrators_missing");
  calls::Open open = opening(reshare(root, 2, {0, 3}));
  open.operator_confirmation.clear();
  EXPECT_EQ(step(0, open), "operator_missing");
  EXPECT_EQ(step(0, opening(timed)), "ceremony_ended");
  clock_ms += 2 * day_ms;
  EXPECT_EQ(step(0, opening(timed_refresh(root))), "administrators_missing");
}

TEST_F(Consent, OldClientsAreNamedUntilTheyAreUpgradedOrLeftBehind) {
  const auto named_after = [&](encoding::Protocol protocol) {
    const node::ClientCall asked{desk.public_key(), node::Commit{root.root_id(), 1, 1}, protocol};
    hosts[0]->core().handle({&asked, 1}, now());
    restart(0);
    return line_at(0).lifecycle.old_clients == std::vector<std::string>{"desk"};
  };
  EXPECT_FALSE(named_after(encoding::Protocol::v2));
  EXPECT_TRUE(named_after(encoding::Protocol::v1));
  EXPECT_TRUE(named_after(encoding::Protocol::v2));
  clock_ms += day_ms;
  EXPECT_FALSE(named_after(encoding::Protocol::v2));
  EXPECT_TRUE(named_after(encoding::Protocol::v1));
  finish(refresh(root));
  EXPECT_FALSE(named_after(encoding::Protocol::v1));
}

}  // namespace

}  // namespace quorate::testing
