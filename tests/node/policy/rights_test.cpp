// What an operator is told before admitting somebody.

#include <gmock/gmock.h>

#include "node/policy/format.h"
#include "tests/node/policy/example.h"

namespace quorate::policy {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;

TEST(Rights, SayWhatAMemberGetsUnderHisOwnName) {
  const Rights rights = rights_of(load(example()), "bob");
  EXPECT_THAT(
      rights.calls,
      ElementsAre(EndsWith(" of the root ssh-users (profile engineer-ssh): principals bob, deploy; "
                           "validity at most 1 d; extensions permit-pty, permit-port-forwarding; "
                           "source may be named, within 10.0.0.0/8"),
                  EndsWith("; after 1 approval from release-managers"),
                  EndsWith("; only with an ID token")));
  EXPECT_TRUE(rights.approves.empty());
}

TEST(Rights, IncludeWhatAProvidersWordCouldGive) {
  EXPECT_THAT(rights_of(load(example()), "carol").calls.at(0),
              EndsWith("only if an ID token puts them in engineers"));
}

TEST(Rights, HideNoPrincipalWhateverItIsCalled) {
  EXPECT_THAT(rights_of(load(with("\"{person}\", \"deploy\"", "\"none\"")), "bob").calls.at(0),
              HasSubstr("principals none"));
}

TEST(Rights, OfAnApproverAreListedApart) {
  const Policy policy = load(example());
  EXPECT_THAT(formatted(rights_of(policy, "dave"), "dave"),
              ::testing::AllOf(
                  ::testing::StartsWith("dave could ask for nothing.\ndave could approve:\n  "),
                  EndsWith(" of the root files (profile release-files)\n")));
  EXPECT_EQ(rights_of(policy, "zoe"), Rights{});
  // erin has no FIDO key.
  EXPECT_THAT(policy.approvers_of("release-files", "carol"), ElementsAre("dave"));
}

}  // namespace
}  // namespace quorate::policy
