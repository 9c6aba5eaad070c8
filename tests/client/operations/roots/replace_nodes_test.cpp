#include "client/operations/roots/replace_nodes.h"

#include <map>

#include "client/operations/trust/propose_bundle.h"
#include "tests/client/operations/roots/four_nodes.h"

namespace quorate::operations {
namespace {

class ReplaceNodes : public FourNodes {
 protected:
  CommandResult<RootsToChange> charlie_by_delta(const std::vector<EpochRecord>& pinned) {
    return roots_to_change(roster_, snapshot_, pinned, {{node(2), node(3)}});
  }

  // The reshare that gives charlie's place to delta, after these refusals.
  OpenCeremony judged(const std::map<std::string, Code>& refusals,
                      const std::set<ed25519::Point>& without_share = {}) {
    OpenCeremony one{propose_reshare(ceremony::Base{root("files", "file")}, 2,
                                     {node(0), node(1), node(3)}, 1'800'000'000, entropy_)
                         .value(),
                     without_share};
    std::vector<StepAnswer> answers;
    for (const home::RosterNode& asked : roster_.nodes) {
      // Under a name that the roster lacks, as when a node was renamed after it was connected.
      answers.push_back({.node = asked.name + "2", .identity = asked.identity});
      if (refusals.contains(asked.name))
        answers.back().refusal = Error{refusals.at(asked.name), "no"};
    }
    evaluate_openings(answers, one);
    return one;
  }
};

TEST_F(ReplaceNodes, TakesRevocationRootsFirstAndLeavesOthersAndRetiredOnesAlone) {
  const EpochRecord old = root("old", "file");
  retire(old);
  const RootsToChange plan =
      charlie_by_delta({root("files", "file"), old, root("ours", "file", {0, 1}),
                        root("revocations", "revocation")})
          .value();
  ASSERT_EQ(plan.roots.size(), 2U);
  EXPECT_EQ(plan.roots[0].record.root, "revocations");
  EXPECT_EQ(plan.roots[1].record.root, "files");
  EXPECT_EQ(names_of(roster_, plan.roots[1].members), "alpha, bravo, delta");
}

TEST_F(ReplaceNodes, ASecondRunKnowsWhichRootsAreDone) {
  const RootsToChange plan =
      charlie_by_delta({root("done", "file", {0, 1, 3}), root("left", "file")}).value();
  EXPECT_TRUE(plan.roots.at(0).is_done);
  EXPECT_FALSE(plan.roots.at(1).is_done);
}

TEST_F(ReplaceNodes, RefusesToShrinkARootOrToDoNothing) {
  EXPECT_EQ(charlie_by_delta({root("files", "file", {0, 2, 3})}).error().exit, Exit::usage);
  EXPECT_EQ(charlie_by_delta({root("files", "file", {0, 1})}).error().exit, Exit::usage);
}

TEST_F(ReplaceNodes, WaitsForTheLeaversOperatorOnlyIfTheOthersCannotDeal) {
  EXPECT_FALSE(judged({{"charlie", Code::operator_missing}}).waits());
  EXPECT_EQ(names_of(roster_, judged({{"charlie", Code::operator_missing}}, {node(1)}).waits_for),
            "charlie");
  EXPECT_EQ(names_of(roster_, judged({{"delta", Code::operator_missing}}).waits_for), "delta");
}

TEST_F(ReplaceNodes, DoesNotWaitWhereANewMemberRefusesForGood) {
  const OpenCeremony one =
      judged({{"alpha", Code::operator_missing}, {"delta", Code::administrators_missing}});
  EXPECT_FALSE(one.waits());
  EXPECT_EQ(one.failure.value().code.text(), "administrators_missing");
}

TEST_F(ReplaceNodes, ARootThatOneNodeAloneDescribesFailsNothingWhileItsMembersAnswer) {
  const EpochRecord unknown = root("unknown", "file");
  const auto found = [&] { return unproven_roots(roster_, snapshot_, {}, {{node(2), node(3)}}); };
  snapshot_.answers[0].description->roots.push_back({{}, unknown, wire::RootState::active});
  stop(2);
  EXPECT_TRUE(found().likely.empty());
  EXPECT_EQ(joined(found().doubtful), "unknown (alpha)");
  snapshot_.answers[1].description->roots.push_back({{}, unknown, wire::RootState::active});
  EXPECT_EQ(joined(found().likely), "unknown");
  stop(1);
  EXPECT_EQ(joined(found().likely), "unknown");
}

TEST_F(ReplaceNodes, OneNodeWithAForeignBundleDoesNotSpeakForTheBundleRoot) {
  const std::vector roots = {root("trust", "bundle"), root("files", "file", {0, 2, 3})};
  EXPECT_FALSE(could_sign_bundles({node(0), node(3)}, roots));
  EXPECT_TRUE(could_sign_bundles({node(0), node(1)}, roots));
}

}  // namespace
}  // namespace quorate::operations
