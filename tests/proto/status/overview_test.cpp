#include "proto/status/overview.h"

#include <gmock/gmock.h>

#include "tests/proto/status/quorum.h"

namespace quorate::status {
namespace {

using testing::a_quorum;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using testing::noon_ms;
using ::testing::SizeIs;

TEST(Problems, NothingIsSaidOfAQuorumThatIsWell) {
  EXPECT_THAT(problems_of(a_quorum()), IsEmpty());
}

TEST(Problems, ARootThatCannotSignStandsAboveANodeThatDoesNotAnswer) {
  Overview overview = a_quorum();
  overview.roots.front().usable = 1;
  overview.nodes.front().is_reachable = false;
  overview.nodes.front().problem = "connection refused";
  const std::vector<Problem> found = problems_of(overview);
  ASSERT_THAT(found, SizeIs(2));
  EXPECT_EQ(found[0].weight, Weight::broken);
  EXPECT_EQ(found[0].message, "root files can't sign: 1 more node is needed");
  EXPECT_EQ(found[1].weight, Weight::worn);
  EXPECT_EQ(found[1].message, "alpha does not answer: connection refused");
}

TEST(Problems, ARootWithoutASpareNodeIsNamed) {
  Overview overview = a_quorum();
  overview.roots.front().usable = 2;
  const std::vector<Problem> found = problems_of(overview);
  ASSERT_THAT(found, SizeIs(1));
  EXPECT_EQ(found[0].weight, Weight::worn);
  EXPECT_THAT(found[0].message, HasSubstr("root files has no spare node"));
}

void stop(Overview& overview, std::size_t index) {
  Node& node = overview.nodes.at(index);
  node.is_reachable = false;
  node.problem = "connection refused";
  for (Root& root : overview.roots) {
    --*root.usable;
    root.missing.push_back({node.name, node.problem});
  }
}

TEST(Problems, AStoppedNodeIsOneLineThatBeginsWithTheCause) {
  Overview overview = a_quorum();
  overview.roots.push_back({"tls", "x509-ca", 2, 3, 3, {}});
  overview.roots.push_back({"trust", "bundle", 3, 3, 3, {}});
  stop(overview, 2);
  const std::vector<Problem> found = problems_of(overview);
  ASSERT_THAT(found, SizeIs(1));
  EXPECT_EQ(found[0].weight, Weight::broken);
  EXPECT_EQ(found[0].message,
            "charlie does not answer: connection refused. So root trust can't sign: 1 more node is "
            "needed; roots files, tls have no spare node");
}

TEST(Problems, ARevocationListIsNamedBeforeItClosesTheDoorAndAfter) {
  Overview overview = a_quorum();
  overview.documents.back().until_s = noon_ms / 1000 + 3600;
  ASSERT_THAT(problems_of(overview), SizeIs(1));
  EXPECT_EQ(problems_of(overview)[0].message,
            "revocation list 7 is out of date in 1 h; then nobody is let in");
  overview.documents.back().until_s = noon_ms / 1000;  // the very second
  ASSERT_THAT(problems_of(overview), SizeIs(1));
  EXPECT_EQ(problems_of(overview)[0].weight, Weight::broken);
}

TEST(Problems, ARewrittenLedgerIsTheWorstThatANodeCanShow) {
  Overview overview = a_quorum();
  overview.nodes.back().is_rewritten = true;
  overview.nodes.back().problem = "a smaller ledger";
  const std::vector<Problem> found = problems_of(overview);
  ASSERT_THAT(found, SizeIs(1));
  EXPECT_EQ(found[0].weight, Weight::broken);
  EXPECT_THAT(found[0].message, HasSubstr("charlie was cut or rewritten"));
}

TEST(Problems, ANodeSaysOfItselfThatItLostAShare) {
  Overview overview = a_quorum();
  overview.roots = {{"files", "file", 2, 3, std::nullopt, {{"alpha", "share_missing"}}}};
  const std::vector<Problem> found = problems_of(overview);
  ASSERT_THAT(found, SizeIs(1));
  EXPECT_EQ(found[0].message, "root files: share_missing");
}

TEST(Spans, AreShortAndNeverInTwoUnitsThatAreFarApart) {
  EXPECT_EQ(format_span(59), "59 s");
  EXPECT_EQ(format_span(60), "1 min");
  EXPECT_EQ(format_span(3599), "59 min");
  EXPECT_EQ(format_span(3600), "1 h");
  EXPECT_EQ(format_span(3660), "1 h 1 min");
  EXPECT_EQ(format_span(2 * 86'400), "2 days");
}

}  // namespace
}  // namespace quorate::status
