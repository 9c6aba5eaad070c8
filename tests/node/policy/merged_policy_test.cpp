#include "node/policy/merged_policy.h"

#include <gmock/gmock.h>

#include <random>

#include "tests/support/changes.h"
#include "tests/support/policy_text.h"
#include "tests/support/result.h"

namespace quorate::testing {
namespace {

using policy::MergedPolicy;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

class Merging : public ::testing::Test {
 protected:
  static std::string files(const std::string& name) {
    return profile(name, "files", "file", "users") + "[profile.file]\nnamespaces = [\"file\"]\n";
  }
  static std::vector<std::string> profiles(const MergedPolicy& merged) {
    std::vector<std::string> names;
    const policy::Policy policy = merged.policy();
    for (const auto& one : policy.contents().profiles) names.push_back(one.name);
    return names;
  }
  // Each draft is a change of its own, and all are concurrent.
  void add(const changes::Entries& drafts) {
    for (const changes::Entry& entry : set_.heads().next(drafts))
      set_.add(signed_change(bob_, {entry}));
  }
  MergedPolicy merge(const std::string& local = "") const {
    return {policy::Policy::load("version = 1\n" + local, "policy.toml").value(), set_};
  }

  const std::string users_ = "[[group]]\nname = \"users\"\n";
  Person bob_ = numbered_person(1);
  changes::ChangeSet set_{{}};
};

TEST_F(Merging, GivesTheSameDigestsAsTheSamePolicyInAFile) {
  const policy::Policy local =
      merge(person("bob", {bob_.line("")}) + group("users", {"bob"}) + files("a")).policy();
  add({shared_policy(files("a") + users_), admission("bob", bob_, {"users", "undeclared"})});
  const MergedPolicy merged = merge();
  EXPECT_THAT(merged.problems(), IsEmpty());
  EXPECT_EQ(merged.policy().group_digests().back().hash, local.group_digests().back().hash);
  EXPECT_EQ(merged.policy().profile_digests().at(0).hash, local.profile_digests().at(0).hash);
  EXPECT_THAT(merged.policy().groups_of("bob"), ElementsAre("users"));
  EXPECT_EQ(merged.clients().at(bob_.key.public_key()).person, "bob");
}

TEST_F(Merging, ReportsALocalFileThatKeepsADismissedPersonIn) {
  add({admission("bob", bob_)});
  add({dismissal("bob")});
  EXPECT_THAT(merge().problems(), IsEmpty());
  EXPECT_THAT(merge().clients(), IsEmpty());
  EXPECT_THAT(merge(person("bob", {bob_.line("")})).problems(),
              ElementsAre(Pair("bob", HasSubstr("policy.toml:"))));
  EXPECT_THAT(merge(person("robert", {bob_.line("")})).problems(),
              ElementsAre(Pair("bob", HasSubstr("to robert"))));
}

TEST_F(Merging, GivesALocalPersonNoSharedGroupsOrKeys) {
  add({admission("bob", numbered_person(2), {"operators"})});
  const policy::Policy merged = merge(person("bob", {bob_.line("")})).policy();
  EXPECT_THAT(merged.groups_of("bob"), IsEmpty());
  EXPECT_THAT(merged.keys_of("bob"), ElementsAre(ssh_key(bob_).fingerprint()));
}

TEST_F(Merging, ReportsALocalFileThatKeepsARemovedProfile) {
  add({shared_policy(users_ + files("a"))});
  add({shared_policy(users_)});
  EXPECT_THAT(merge(users_ + files("b")).problems(), IsEmpty());
  EXPECT_THAT(merge(users_ + files("a")).problems(),
              ElementsAre(Pair("", HasSubstr("keeps its own profile a"))));
}

TEST_F(Merging, KeepsTheSectionsThatRivalsShare) {
  add({shared_policy(users_ + files("a") + "# of b\n" + files("b")),
       shared_policy(files("c") + users_ + files("a"))});
  EXPECT_THAT(profiles(merge()), ElementsAre("a"));
  EXPECT_THAT(merge().problems(), ElementsAre(Pair("", HasSubstr("disagree"))));
}

TEST_F(Merging, LeavesOutOnlyTheSectionThatItCannotUse) {
  const std::string issuer = "[[issuer]]\nname = \"corp\"\nurl = \"https://id.example\"\n";
  const std::pair<std::string, std::string> cases[] = {
      {files("b") + "of_a_newer_release = 1\n", "of_a_newer_release"},
      {files("b") + "= not toml\n", "shared policy:10"},
      {person("eve", {bob_.line("")}), "person"},
      {group("more", {"bob"}), "members"},
      {issuer + "keys_file = \"keys\"\n", "no local file"},
      {issuer + "ca_file = \"ca\"\n", "no local file"}};
  for (const auto& [section, reason] : cases) {
    const changes::Entries entries =
        set_.heads().next({shared_policy(users_ + section + files("a"))});
    EXPECT_THAT(policy::check_applies(entries), FailsWith(Code::field_not_allowed));
    add(entries);
    EXPECT_THAT(profiles(merge()), ElementsAre("a"));
    EXPECT_THAT(merge().problems(), ElementsAre(Pair("", HasSubstr(reason))));
  }
}

TEST_F(Merging, RefusesAPolicyOfTooManyLines) {
  EXPECT_THAT(policy::check_applies({shared_policy(std::string(19'999, '\n') + users_)}), IsOk());
  EXPECT_THAT(policy::check_applies({shared_policy(std::string(20'000, '\n') + users_)}),
              FailsWith(Code::field_not_allowed));
}

TEST_F(Merging, AddingNewcomersEqualsMergingAnew) {
  const std::string local = person("p0", {numbered_person(0).line("")}) + group("users", {"p0"});
  std::size_t fast = 0;
  for (unsigned seed = 0; seed < 30; ++seed) {
    std::mt19937 draw(seed);
    set_ = changes::ChangeSet({});
    MergedPolicy merged = merge(local);
    for (int step = 0; step < 12; ++step) {
      const std::string name = "p" + std::to_string(draw() % 7);
      const Person bearer = numbered_person(draw() % 9);
      const changes::Entries drafts = {admission(name, bearer, {"users"}), admission(name, bearer),
                                       dismissal(name), claim(name, bearer),
                                       invitation(name, bearer, 1)};
      changes::Entry entry = drafts[draw() % drafts.size()];
      entry.number = 1 + draw() % 3;
      set_.add(signed_change(bob_, {entry}));
      const MergedPolicy anew = merge(local);
      if (!merged.add_newcomers(set_, {name})) {
        merged = anew;
        continue;
      }
      ++fast;
      for (const auto& [one, head] : set_.heads().all()) {
        ASSERT_EQ(merged.policy().keys_of(one), anew.policy().keys_of(one)) << seed;
        ASSERT_EQ(merged.policy().groups_of(one), anew.policy().groups_of(one)) << seed;
      }
      ASSERT_EQ(merged.problems(), anew.problems()) << seed;
      ASSERT_TRUE(std::ranges::equal(merged.clients(), anew.clients(),
                                     [](const auto& a, const auto& b) {
                                       return a.first == b.first &&
                                              a.second.person == b.second.person;
                                     }))
          << seed;
      ASSERT_EQ(merged.policy().policies(), anew.policy().policies()) << seed;
      ASSERT_EQ(merged.policy().group_digests().back().hash,
                anew.policy().group_digests().back().hash)
          << seed;
    }
  }
  EXPECT_GT(fast, 100U);
}

}  // namespace
}  // namespace quorate::testing
