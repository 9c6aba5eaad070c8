// [[successor]]: the old root's profiles judge for the new root too.

#include <gmock/gmock.h>

#include "tests/node/policy/example.h"

namespace quorate::policy {
namespace {

std::string replacing(const std::string& root, const std::string& by) {
  return "[[successor]]\nroot = '" + root + "'\nby = '" + by + "'\n";
}

Decision judged_under(const Policy& policy, const std::string& root) {
  statement::Statement asked = certificate_statement();
  asked.root = root;
  return judge(policy, asked, requested_by_alice());
}

TEST(Successors, AreJudgedByTheOldRootsProfilesAndShareTheirRates) {
  const Policy policy =
      load(example() + replacing("ssh-users", "second") + replacing("second", "third"));
  const Decision old = judged_under(policy, "ssh-users");
  EXPECT_EQ(reason(old), "");
  for (const char* root : {"second", "third"}) {
    EXPECT_EQ(reason(judged_under(policy, root)), "");
    EXPECT_EQ(judged_under(policy, root).charges, old.charges);
    EXPECT_FALSE(judged_under(load(example()), root).status);
  }
  EXPECT_FALSE(judged_under(policy, "fourth").status);
  EXPECT_EQ(policy.policies(), load(example()).policies());
}

TEST(Successors, GiveTheOldRootNothing) {
  EXPECT_FALSE(judged_under(load(example() + replacing("older", "ssh-users")), "older").status);
}

TEST(Successors, SayFromWhenRenewalsMoveOver) {
  const auto from = [](const std::string& line) {
    return load(example() + replacing("files", "new") + line).successors().at(0).renewals_from;
  };
  EXPECT_EQ(from(""), 0U);
  EXPECT_EQ(from("renewals_from = '2027-01-01'"), 1'798'761'600U);
  EXPECT_EQ(from("renewals_from = '2027-01-01T02:00:00+01:00'"), 1'798'765'200U);
}

TEST(Successors, ThatMakeNoSenseDoNotLoad) {
  for (const auto& [sections, words] : std::vector<std::pair<std::string, std::string>>{
           {replacing("files", "files"), "not a cycle"},
           {replacing("files", "a") + replacing("a", "files"), "a -> files -> a"},
           {replacing("files", "a") + replacing("files", "b"), "one successor for each root"},
           {replacing("files", "ssh-users"), "expected a root of the purpose file"},
           {replacing("files", "a") + replacing("ssh-users", "a"),
            "expected a root of the purpose"},
           {replacing("flies", "a"), "a root that a profile names"},
           {replacing("files", "a") + "renewals_from = 'soon'", "a date or time in quotes"}}) {
    const Result<Policy> policy = Policy::load(example() + sections, "policy.toml");
    EXPECT_THAT(policy ? "it loads" : policy.error().message, ::testing::HasSubstr(words))
        << sections;
  }
}

}  // namespace
}  // namespace quorate::policy
