#include "client/home/roster_updates.h"

#include "client/signing/report.h"
#include "tests/client/home/five_nodes.h"

namespace quorate::home {
namespace {

class FollowingCards : public ::testing::Test, protected FiveNodes {
 protected:
  NodeRosterView says(Who who, const ceremony::EpochRecord& root,
                      const std::vector<Who>& passed = {}) {
    NodeRosterView out{key(who), {}, {{root}}};
    for (const Who one : passed) out.cards.push_back(card_of(one));
    return out;
  }
  Roster learn(const ceremony::EpochRecord& proven, const std::vector<NodeRosterView>& heard) {
    learned = follow_roster(written, learned, {{&proven, 1}, {&first, 1}, heard, now});
    EXPECT_EQ(parse_learned(home::format(learned)).value(), learned);
    return home::merged(written, learned);
  }
  Roster replace_charlie() {
    return learn(second, {says(alpha, second, {delta}), says(bravo, second)});
  }

  ceremony::EpochRecord first = record(1, {alpha, bravo, charlie});
  ceremony::EpochRecord second = record(2, {alpha, bravo, delta});
  Learned learned;
};

TEST_F(FollowingCards, AProvenMemberIsLearnedAndTheOneItReplacesRetires) {
  const Roster after = replace_charlie();
  ASSERT_NE(after.find("delta"), nullptr);
  EXPECT_EQ(after.find("delta")->address, cards[delta].address);
  EXPECT_TRUE(after.find("charlie")->is_retired);
  EXPECT_TRUE(after.is_majority({key(alpha), key(delta)}));
  EXPECT_FALSE(after.is_majority({key(charlie), key(delta)}));
}

TEST_F(FollowingCards, ACardOfANodeThatOnlyDescriptionsCallAMemberIsNotTaken) {
  EXPECT_EQ(learn(first, {says(alpha, second, {delta}), says(bravo, second, {delta})}), written);
}

TEST_F(FollowingCards, AnotherKeysCardUnderAMembersNameMovesNobody) {
  cards[echo].name = "bravo";
  cards[echo].issued_s = now;
  EXPECT_EQ(learn(first, {says(charlie, first, {echo})}), written);
}

TEST_F(FollowingCards, AMembersCardForAnotherQuorumIsNotTaken) {
  cards[delta].quorum = "other";
  EXPECT_EQ(replace_charlie().find(key(delta)), nullptr);
}

TEST_F(FollowingCards, ANewAddressIsFollowedAndAnOlderCardDoesNotUndoIt) {
  const NodeRosterView old = says(charlie, first, {bravo});
  cards[bravo].address.host = "new.invalid";
  ++cards[bravo].issued_s;
  learn(first, {says(alpha, first, {bravo}), old});
  const Roster after = learn(first, {old});
  EXPECT_EQ(after.find("bravo")->moved_to, cards[bravo].address);
  EXPECT_EQ(after.find("bravo")->address, written.find("bravo")->address);
}

TEST_F(FollowingCards, ACardFromFarAheadIsNotTaken) {
  cards[bravo].address.host = "new.invalid";
  cards[bravo].issued_s = now + max_ahead_s + 1;
  EXPECT_EQ(learn(first, {says(bravo, first, {bravo})}), written);
}

TEST_F(FollowingCards, ALaterCardChangesNothingButTheAddress) {
  const RosterNode before = *replace_charlie().find("delta");
  for (const Who who : {bravo, delta}) {
    cards[who].name = "renamed";
    cards[who].operator_name = "somebody";
    cards[who].cosigner = cards[echo].cosigner;
    ++cards[who].issued_s;
  }
  const Roster after = learn(second, {says(alpha, second, {bravo, delta})});
  EXPECT_EQ(*after.find(key(delta)), before);
  EXPECT_EQ(*after.find(key(bravo)), *written.find("bravo"));
}

TEST_F(FollowingCards, ANewMemberCannotTakeAnothersName) {
  cards[delta].name = "alpha";
  const Roster after = replace_charlie();
  EXPECT_EQ(after.find("alpha")->identity, key(alpha));
  ASSERT_NE(after.find(key(delta)), nullptr);
  EXPECT_TRUE(after.find(key(delta))->name.starts_with("alpha-"));
  EXPECT_EQ(signing::own_name(after.find(key(delta))->name, key(delta)), "alpha");
  EXPECT_NE(signing::own_name(after.find(key(delta))->name, key(echo)), "alpha");
}

TEST_F(FollowingCards, OfTwoNewMembersWithOneNameNeitherGetsIt) {
  cards[echo].name = "delta";
  const auto both = record(2, {alpha, delta, echo});
  const Roster after = learn(both, {says(alpha, both, {delta, echo})});
  EXPECT_EQ(after.nodes.size(), 5U);
  EXPECT_EQ(after.find("delta"), nullptr);
}

TEST_F(FollowingCards, ANewMemberThatClaimsAWrittenNodesCosignerIsNotTaken) {
  cards[delta].cosigner = cards[alpha].cosigner;
  EXPECT_EQ(replace_charlie().find(key(delta)), nullptr);
}

TEST_F(FollowingCards, OneNodeGivesNoVotesToTheMembersOfARootThatItControls) {
  const auto own = record(2, {charlie, delta, echo});
  const Roster after =
      learn(own, {says(charlie, own, {delta, echo}), says(delta, own), says(echo, own)});
  ASSERT_EQ(after.nodes.size(), 5U);
  EXPECT_FALSE(after.is_majority({key(charlie), key(delta), key(echo)}));
  EXPECT_FALSE(after.find("alpha")->is_retired);
}

TEST_F(FollowingCards, AMemberThatTheOwnerHasRemovedIsNotLearnedAgain) {
  const std::vector heard = {says(alpha, first, {alpha, charlie})};
  learn(first, heard);
  written.nodes.pop_back();
  EXPECT_EQ(learn(first, heard), written);
  learned = {"demo", {}, {}, {}, {}, {{"charlie", key(charlie)}}};
  EXPECT_EQ(learn(first, heard), written);
  learned = {};
  EXPECT_NE(learn(first, heard).find("charlie"), nullptr);
}

TEST_F(FollowingCards, NobodyLosesItsVoteWhileAMemberHasNone) {
  EXPECT_EQ(learn(second, {says(alpha, second), says(bravo, second)}), written);
}

TEST_F(FollowingCards, ANodeIsBroughtOnlyTheNewerCardsOfItsFellowMembers) {
  const NodeRosterView to = says(alpha, second, {bravo, delta});
  ++cards[delta].issued_s;
  const std::vector heard = {to, says(bravo, second, {alpha, bravo, delta, echo})};
  EXPECT_EQ(cards_lacking(to, "demo", heard, now), std::vector{card_of(delta).signed_card});
}

TEST_F(FollowingCards, ANewcomersRosterHasTheNewMemberAndNotTheRetiredOne) {
  replace_charlie();
  const auto handed = [&](Retired retired) {
    return parse_roster(hand_out(written, learned, retired).value(), "roster.toml").value();
  };
  EXPECT_EQ(handed(Retired::left_out).nodes,
            (std::vector{node_of(cards[alpha]), node_of(cards[bravo]), node_of(cards[delta])}));
  EXPECT_EQ(handed(Retired::kept).nodes.size(), 4U);
}

TEST_F(FollowingCards, NoRosterIsHandedOutWhileTwoVotersClaimOneAddress) {
  cards[delta].address = cards[alpha].address;
  replace_charlie();
  const Result<std::string> handed = hand_out(written, learned, Retired::left_out);
  ASSERT_FALSE(handed.has_value());
  EXPECT_TRUE(handed.error().message.starts_with("alpha and delta"));
}

TEST_F(FollowingCards, ANodeMayHaveTheAddressOfTheOneItReplaced) {
  cards[delta].address = cards[charlie].address;
  replace_charlie();
  const auto handed = [&](Retired retired) {
    return parse_roster(hand_out(written, learned, retired).value(), "roster.toml").value();
  };
  EXPECT_NE(handed(Retired::left_out).find("delta"), nullptr);
  EXPECT_EQ(handed(Retired::kept), written);
}

TEST_F(FollowingCards, ANewcomersRosterGivesNoVoteToAMemberThatHasNone) {
  ASSERT_NE(learn(second, {says(alpha, second, {delta})}).find("delta"), nullptr);
  const std::string handed = hand_out(written, learned, Retired::left_out).value();
  EXPECT_EQ(parse_roster(handed, "roster.toml").value(), written);
}

}  // namespace
}  // namespace quorate::home
