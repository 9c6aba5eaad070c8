// What lets a client name the group or profile in which two nodes differ.

#include <gmock/gmock.h>

#include "proto/encoding/labelled.h"
#include "tests/node/policy/example.h"
#include "tests/support/saved_as.h"

namespace quorate::policy {
namespace {

// Those of the example that have another digest in this text.
std::vector<std::string> drift_of(const std::string& text) {
  const Policy before = load(example());
  const Policy after = load(text);
  std::vector<std::string> names;
  for (const wire::GroupDigest& group : before.group_digests()) {
    if (std::ranges::count(after.group_digests(), group.hash, &wire::GroupDigest::hash) == 0)
      names.push_back(group.name);
  }
  for (const wire::ProfileDigest& profile : before.profile_digests()) {
    if (std::ranges::count(after.profile_digests(), profile) == 0) names.push_back(profile.name);
  }
  return names;
}

TEST(Digests, NameTheOneGroupOrProfileThatDiffers) {
  for (const std::string& text :
       {with("[\"alice\", \"bob\"]", "[\"alice\"]"), with(quoted(bob_key()), quoted(plain_key(50))),
        with("00u1x7", "00u1x8"), with("value = \"eng\"", "value = \"ops\"")}) {
    EXPECT_THAT(drift_of(text), ::testing::ElementsAre("engineers"));
  }
  EXPECT_THAT(drift_of(with("4GiB", "2GiB")), ::testing::ElementsAre("release-files"));
  EXPECT_THAT(drift_of(with("id.example.com", "id.example.org")),
              ::testing::ElementsAre("engineers", "release-managers"));
}

TEST(Digests, IgnoreOrderAndWhatAnOperatorCallsAnIssuer) {
  for (const std::string& text :
       {with("[\"alice\", \"bob\"]", "[\"bob\", \"alice\"]"),
        testing::each(example(), "\"corp\"", "\"okta\""),
        with("claim = \"groups\", value = \"eng\"", "claims = { groups = \"eng\" }")}) {
    EXPECT_THAT(drift_of(text), ::testing::IsEmpty());
  }
}

TEST(Digests, AscendByNameAndHaveTheLayoutOfThePage) {
  const Policy policy = load(example() + "[[group]]\nname = 'admins'\n");
  EXPECT_EQ(policy.group_digests().at(0),
            (wire::GroupDigest{"admins", encoding::hash("group", Bytes(8, 0))}));
  EXPECT_THAT(policy.group_digests().at(1).members, ::testing::ElementsAre("alice", "bob"));
  EXPECT_EQ(policy.profile_digests().at(1),
            (wire::ProfileDigest{"prod-access", "access-eu", policy.contents().profiles[2].hash}));
}

}  // namespace
}  // namespace quorate::policy
