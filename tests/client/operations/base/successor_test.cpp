#include "client/operations/base/successor.h"

#include "tests/client/home/five_nodes.h"

namespace quorate::operations {
namespace {

class NamingASuccessor : public ::testing::Test, protected home::FiveNodes {
 protected:
  rpc::NodeDescription names(Who who, std::uint8_t id, std::uint64_t from) const {
    rpc::Description said;
    said.details.emplace().successors.push_back({"files", "files-2", ByteArray<32>{id}, from});
    return {home::node_of(cards[who]), said};
  }
  ceremony::EpochRecord old = record(1, {alpha, bravo, charlie});
};

TEST_F(NamingASuccessor, TakesAThresholdOfMembersThatNameOneKey) {
  EXPECT_FALSE(named_successor(old, {names(alpha, 1, 5), names(alpha, 1, 5)}));
  EXPECT_FALSE(named_successor(old, {names(alpha, 1, 5), names(delta, 1, 5)}));
  EXPECT_FALSE(named_successor(old, {names(alpha, 1, 5), names(bravo, 2, 5)}));
  EXPECT_EQ(named_successor(old, {names(alpha, 1, 5), names(bravo, 1, 5)}).value().by, "files-2");
}

TEST_F(NamingASuccessor, OneMemberCannotBringTheDateForward) {
  EXPECT_FALSE(named_successor(old, {names(alpha, 1, 5), names(bravo, 1, 0)}).value().is_due(now));
  const auto agreed =
      named_successor(old, {names(alpha, 1, 5), names(bravo, 1, 90), names(charlie, 1, 70)});
  EXPECT_EQ(agreed.value().renewals_from, 70U);
}

TEST_F(NamingASuccessor, TwoThresholdsForDifferentRootsAgreeOnNone) {
  EXPECT_FALSE(named_successor(
      record(1, {alpha, bravo, charlie, delta}),
      {names(alpha, 1, 5), names(bravo, 1, 5), names(charlie, 2, 5), names(delta, 2, 5)}));
}

}  // namespace
}  // namespace quorate::operations
