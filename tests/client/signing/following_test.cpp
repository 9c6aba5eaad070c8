#include "tests/client/signing/moving_root.h"

namespace quorate::signing {
namespace {

TEST_F(MovingRoot, NothingIsAskedWhileNobodyIsAheadOrBehind) {
  EXPECT_EQ(catch_up(first).newest(), first);
  EXPECT_TRUE(signs());
  EXPECT_EQ(questions, 0u);
}

TEST_F(MovingRoot, SignsAtOnceWhenOneMemberHasTheCertificateAndAnotherIsSilent) {
  const EpochRecord second = refresh(first, {0});
  silent = {2};
  EXPECT_TRUE(signs());
  EXPECT_EQ(pinned(), second);
  EXPECT_EQ(waited_ms, 0u);
}

TEST_F(MovingRoot, AMemberThatIsBehindIsBroughtAlongThoughItIsNotNeeded) {
  first = refresh(first, {0, 1});
  EXPECT_TRUE(signs());
  EXPECT_EQ(standing(2).record, first);
}

TEST_F(MovingRoot, AMemberThatWasBehindSignsTheSameRequest) {
  first = refresh(first, {0, 1});
  world.hosts[1]->crash();
  EXPECT_TRUE(signs());
  EXPECT_EQ(waited_ms, 0u);
}

TEST_F(MovingRoot, FindsTheNewMembersWhenAllOldOnesAreSilent) {
  const EpochRecord second = reshare(first, {3, 4}, {3});
  silent = {0, 1, 2};
  EXPECT_TRUE(signs());
  EXPECT_EQ(pinned(), second);
  EXPECT_EQ(waited_ms, poll_others_ms);
}

TEST_F(MovingRoot, ASignatureProvesAnEpochThatNothingLinksToThePinnedOne) {
  const EpochRecord second = reshare(first, {2, 3}, {0, 1, 2});
  world.hosts[0]->crash();
  world.hosts[1]->crash();
  catch_up(second);
  const EpochRecord third = reshare(second, {3, 4}, {2, 3, 4});
  world.hosts[2]->crash();
  // As if the pin were from a quorum before all these, whose certificates nobody has any more.
  first.members.members[1].identity = world.desk.public_key();
  first.members.members.pop_back();
  EXPECT_EQ(catch_up(first).newest(), first);
  EXPECT_TRUE(signs());
  EXPECT_EQ(pinned(), third);
}

TEST_F(MovingRoot, WhoWasLeftOutLongAgoIsBroughtTheOldestCertificateAndNoMore) {
  const EpochRecord second = reshare(first, {2, 3, 4}, {1, 2, 3, 4});
  const EpochRecord fourth = refresh(refresh(second, {2, 3, 4}), {2, 3, 4});
  EXPECT_EQ(catch_up(first).newest(), fourth);
  EXPECT_EQ(standing(0).record, second);
  EXPECT_EQ(refused, 0u);
  catch_up(fourth);
  EXPECT_EQ(questions, 0u);
  EXPECT_EQ(catch_up(fourth, 1).certificates().chain(fourth, 1).links.size(), 4u);
}

TEST_F(MovingRoot, WhoMissedTheCreationAndWasLeftOutGivesItsShareUp) {
  const auto creation =
      ceremony::propose({"other", "file", 2, keys({0, 1, 2})}, world.now_s(), world.entropy);
  first = lead(creation.value(), {1, 2});
  const EpochRecord second = reshare(first, {1, 2, 3}, {1, 2, 3});
  tamper = [](wire::v1::Activate& known) { known.clear_administrators(); };
  catch_up(second);
  EXPECT_EQ(standing(0).record, second);
  EXPECT_EQ(refused, 0u);
}

TEST_F(MovingRoot, WhoConfirmedACreationMayHaveAShareAlsoIfItWasToldThatItIsSpoiled) {
  const auto creation =
      ceremony::propose({"other", "file", 2, keys({0, 1, 2})}, world.now_s(), world.entropy);
  const EpochRecord root = lead(creation.value(), {1, 2});
  for (const auto& [state, may_have_share] :
       {std::pair{"confirmed", true}, {"spoiled", true}, {"dealt", false}}) {
    rpc::Description description;
    description.ceremonies.emplace_back().proposal = creation.value();
    description.ceremonies.back().state = OpenEnum<wire::CeremonyState>::from_text(state);
    EXPECT_EQ(!rpc::epoch_state_of(description, root).confirmed_first.empty(), may_have_share)
        << state;
  }
}

TEST_F(MovingRoot, WhoSpoilsTheAdministratorsSignaturesKeepsNoOldShareAlive) {
  const EpochRecord second = reshare(first, {2, 3, 4}, {1, 2, 3, 4});
  tamper = [](wire::v1::Activate& known) { known.clear_administrators(); };
  catch_up(first);
  EXPECT_EQ(standing(0).record, second);
  const EpochRecord third = reshare(second, {3, 4}, {3, 4});
  tamper = [](wire::v1::Activate& known) { known.set_administrators(0, "rubbish"); };
  catch_up(second);
  EXPECT_EQ(standing(2).record, third);
}

TEST_F(MovingRoot, NobodyIsEvictedBeforeTheNewMembersCanSign) {
  reshare(first, {3, 4}, {3});
  world.hosts[4]->crash();
  EXPECT_EQ(catch_up(first).newest(), first);
  EXPECT_TRUE(signs());
}

TEST_F(MovingRoot, AFarEpochWithoutACertificateHidesNothing) {
  const EpochRecord second = refresh(first, {0});
  lies.emplace(2, second).first->second.members.epoch = no_epoch - 1;
  EXPECT_TRUE(signs());
  EXPECT_EQ(waited_ms, 0u);
  EXPECT_EQ(catch_up(first).newest(), second);
  EXPECT_LE(waited_ms, slow_node_wait_ms);
}

TEST_F(MovingRoot, AForgedCertificateIsNeitherPinnedNorWaitedFor) {
  const EpochRecord second = refresh(first, {0});
  forge({2, 3});
  EXPECT_TRUE(signs());
  EXPECT_EQ(pinned(), second);
  EXPECT_EQ(waited_ms, 0u);
  const CatchUp found = catch_up(first);
  EXPECT_EQ(found.candidates().size(), 1u);
  EXPECT_EQ(found.newest(), second);
  EXPECT_EQ(refused, 0u);

  silent = {0, 1};
  EXPECT_FALSE(signs());
  EXPECT_EQ(pinned(), first);
  EXPECT_EQ(follower->task().record, first);
}

TEST_F(MovingRoot, AnIntroducedNodeIsAskedOnlyIfTheRootDescendsToIt) {
  const EpochRecord second = reshare(first, {0, 3}, {0, 1, 2, 3});
  EpochRecord claimed = second;
  ++claimed.members.epoch;
  claimed.members.members.back().identity = key(4);
  lies.emplace(2, claimed);
  CatchUp core(Search{first, keys({0, 2}), {{key(0), standing(0)}, {key(2), standing(2)}}, {}, 3});
  std::deque<CatchUpEvent> news{Introduced{key(3), "delta"}, Introduced{key(4), "echo"}};
  for (; !news.empty(); news.pop_front()) {
    for (const Question& question : core.handle(world.clock_ms, news.front())) {
      EXPECT_NE(question.node, key(4));
      if (const auto reply = put(question)) news.emplace_back(*reply);
    }
  }
  EXPECT_EQ(core.newest(), second);
  EXPECT_TRUE(core.met().contains(key(3)));
}

TEST_F(MovingRoot, TheLaterOfTwoResharesOfOneBaseEndsTheEarlier) {
  const EpochRecord earlier = reshare(first, {3, 4}, {});
  const ceremony::Call activate = ceremony::call::Activate{last};
  const EpochRecord later = reshare(first, {0, 1}, {0, 1});
  world.call(3, activate);
  world.call(4, activate);
  // The earlier one's members dealt for neither: only the common base links them.
  ASSERT_EQ(standing(3).record, earlier);
  EXPECT_EQ(catch_up(earlier).newest(), later);
  EXPECT_EQ(standing(3).record, later);
}

}  // namespace
}  // namespace quorate::signing
