#include "client/operations/setup/alerts.h"
#include "client/operations/setup/usual_roots.h"
#include "tests/client/operations/roots/four_nodes.h"

namespace quorate::operations {
namespace {

class UsualRoots : public FourNodes {
 protected:
  UsualRoots() { params_.domain = "Corp.Example."; }

  UsualRootsParams params_{};
};

TEST_F(UsualRoots, AreHeldByAMajorityOfTheNodesThatHaveNotLeft) {
  EXPECT_EQ(usual_roots(params_, roster_).value().front().threshold, 3);
  roster_.nodes[2].is_retired = true;
  const std::vector<RootParams> roots = usual_roots(params_, roster_).value();
  ASSERT_EQ(roots.size(), 7U);
  EXPECT_EQ(roots.front().threshold, 2);
  EXPECT_EQ(joined(roots.front().members), "alpha, bravo, delta");
  EXPECT_EQ(roots.back().name, "tls");
  EXPECT_EQ(joined(roots.back().terms.scope), "corp.example");
}

TEST_F(UsualRoots, AreNotHeldByALearnedNodeWithoutAVote) {
  roster_.nodes[3].is_learned = true;
  roster_.nodes[3].has_vote = false;
  EXPECT_EQ(joined(usual_roots(params_, roster_).value().front().members), "alpha, bravo, charlie");
}

TEST_F(UsualRoots, CanBeLeftOutUnlessRevocationNeedsThem) {
  params_.without = {"tls", "releases"};
  EXPECT_EQ(usual_roots(params_, roster_).value().size(), 5U);
  params_.without = {"revocations"};
  EXPECT_FALSE(usual_roots(params_, roster_));
}

TEST_F(UsualRoots, RefuseWhatIsNoDomainAndAThresholdThatNobodyReaches) {
  params_.without = {"tls"};
  params_.threshold = 5;
  EXPECT_FALSE(usual_roots(params_, roster_));
  params_.threshold = 4;
  EXPECT_TRUE(usual_roots(params_, roster_));
  for (const char* domain : {"", "corp.example,*", "corp..example", "corp example"}) {
    params_.domain = domain;
    EXPECT_FALSE(usual_roots(params_, roster_)) << domain;
  }
}

TEST(ScrapeTargets, EveryNodeNeedsAnAddressOfItsOwn) {
  const std::vector<WatchedNode> nodes = {{"alpha", settings::Address{"alpha.example", 9201}},
                                          {"bravo", std::nullopt}};
  EXPECT_FALSE(scrape_targets(nodes, {}));
  EXPECT_FALSE(scrape_targets(nodes, {"bravo=alpha.example:9201"}));
  EXPECT_FALSE(scrape_targets(nodes, {"bravo=b.example:1", "brav=c.example:1"}));
  EXPECT_FALSE(scrape_targets(nodes, {"bravo=b\",\"c:1"}));
  const std::vector<ScrapeTarget> both = {{"alpha", "a.example:1"}, {"bravo", "[2001:db8::1]:2"}};
  EXPECT_EQ(scrape_targets(nodes, {"bravo=[2001:db8::1]:2", "alpha=a.example:1"}).value(), both);
}

}  // namespace
}  // namespace quorate::operations
