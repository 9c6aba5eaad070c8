#include "client/operations/roots/reshare.h"

#include <gtest/gtest.h>

#include "proto/ceremony/handover.h"
#include "tests/support/dealer.h"

namespace quorate::operations {
namespace {

// The root `files` is held by alpha, bravo and charlie, any two of which sign. delta holds nothing.
class PlanReshare : public ::testing::Test {
 protected:
  PlanReshare() {
    const dkg::Commitments keys = testing::deal(4, 4, entropy_).commitments;
    for (const char* name : {"alpha", "bravo", "charlie", "delta"}) {
      const ed25519::Point& key = keys[roster_.nodes.size()];
      roster_.nodes.push_back({name, "ops", {"127.0.0.1", 1}, key, key});
      snapshot_.answers.push_back({roster_.nodes.back(), rpc::Description{}});
    }
    for (std::uint16_t i = 0; i < 3; ++i)
      record_.members.members.push_back({testing::identifier(i + 1u), keys[i]});
  }

  void stop(std::size_t node) {
    snapshot_.answers[node].description = fail(Code::unreachable, "no route");
  }

  CommandResult<CeremonyParams> plan(const std::vector<Bytes>& begun = {}) {
    return plan_reshare(params_, roster_, snapshot_, {record_}, begun, 1'800'000'000, entropy_);
  }

  std::string members_of(const CeremonyParams& planned) const {
    return names_of(roster_, identities_of(planned.proposal.target));
  }

  testing::SeededEntropy entropy_{1};
  home::Roster roster_;
  QuorumSnapshot snapshot_;
  EpochRecord record_{"files", "file", {1, 2, {}}, testing::deal(2, 3, entropy_).commitments, {}};
  ReshareParams params_;
};

TEST_F(PlanReshare, NeedsEveryNewMemberButNoneThatLeaves) {
  params_.threshold = 2;
  params_.members = {"alpha", "bravo", "delta"};
  stop(2);
  EXPECT_EQ(members_of(plan().value()), "alpha, bravo, delta");
  stop(3);
  const auto refused = plan();
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().exit, Exit::too_few);
  EXPECT_EQ(refused.error().nodes.at(0).node, "delta");
}

TEST_F(PlanReshare, ARepairDropsASilentMemberUnlessItHasBegunWithIt) {
  params_.lost = {"bravo"};
  const CeremonyParams begun = plan().value();
  EXPECT_EQ(members_of(begun), "alpha, bravo, charlie");
  stop(2);
  EXPECT_EQ(members_of(plan().value()), "alpha, bravo");
  const auto resumed = plan({encode(begun.proposal)});
  ASSERT_FALSE(resumed);
  EXPECT_EQ(resumed.error().nodes.at(0).node, "charlie");
}

TEST_F(PlanReshare, ProposesAHandOverWhereAThresholdOfTheMembersCanGiveIt) {
  params_.threshold = 2;
  params_.members = {"alpha", "bravo", "delta"};
  const auto has_handover = [&] { return ceremony::is_part_of(plan().value().proposal); };
  const auto upgrade = [&](std::size_t node) {
    snapshot_.answers[node].description->features.emplace(encoding::revocation_feature);
  };
  upgrade(0);
  upgrade(3);
  EXPECT_FALSE(has_handover()) << "delta is no member yet";
  upgrade(1);
  EXPECT_TRUE(has_handover());
  params_.is_without_handover = true;
  EXPECT_FALSE(has_handover());
}

}  // namespace
}  // namespace quorate::operations
