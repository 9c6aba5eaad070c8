// Whether a name is anybody's, by what ledgers say.

#include "client/revocation/known_people.h"

#include <gtest/gtest.h>

#include "tests/support/signed_trust.h"

namespace quorate::revocation {
namespace {

constexpr std::string_view policy =
    R"({"groups":[],"issuers":[{"name":"corp"}],"persons":[)"
    R"({"keys":["SHA256:a","SHA256:shared"],"name":"alice","oidc":[{"issuer":"corp","subject":"00u1"}]},)"
    R"({"keys":["SHA256:b","SHA256:shared"],"name":"bob","oidc":[]}]})";

KnownPeople seen(const std::vector<std::string_view>& policies = {policy},
                 const std::string& requester = "") {
  PeopleSource witness{"alpha", testing::numbered_key(1).public_key(), true};
  for (const std::string_view one : policies)
    witness.policy.see(ledger::salted_hash({}, bytes_of(one)), bytes_of(one));
  witness.see({nullptr, requester, {}}, 1);
  KnownPeople people;
  people.see(witness);
  return people;
}

TEST(KnownPeople, AreThoseOfPoliciesAndWhoeverAsked) {
  const KnownPeople people = seen({policy}, "elsewhere:00u7");
  for (const char* name : {"alice", "bob", "elsewhere:00u7", "corp:00u1"}) {
    EXPECT_TRUE(people.knows(name)) << name;
  }
  for (const char* name :
       {"carol", "", "corp:", "corp:never-asked", "nobody:00u7", "00u1", "alice@example.com"}) {
    EXPECT_FALSE(people.knows(name) || people.could_be(name)) << name;
  }
}

TEST(KnownPeople, AreAlsoWhatGatewaysCallThem) {
  KnownPeople people = seen();
  people.see_subject("{person}@example.com");
  EXPECT_TRUE(people.knows("alice@example.com"));
  EXPECT_FALSE(people.knows("carol@example.com"));
  EXPECT_FALSE(people.could_be("carol@example.com"));
  people.see_subject("{oidc.sub}");
  EXPECT_TRUE(people.knows("00u1"));
  people.see_subject("{oidc.email}");
  EXPECT_TRUE(people.could_be("carol@example.com")) << "a provider knows, and no node";
  EXPECT_FALSE(people.could_be("carol"));
}

TEST(KnownPeople, WhomOnlyFormerPoliciesHaveAreOfThePast) {
  const KnownPeople people = seen({R"({"persons":[{"name":"carol"}]})", policy}, "dave");
  for (const char* name : {"carol", "dave"}) {
    EXPECT_TRUE(people.knows(name) && people.is_of_the_past(name)) << name;
  }
  for (const char* name : {"alice", "corp:never-asked", "nobody"}) {
    EXPECT_FALSE(people.is_of_the_past(name)) << name;
  }
}

TEST(KnownPeople, JobsAreOfIssuersThatBindByAudience) {
  const KnownPeople people = seen(
      {R"({"issuers":[{"binding":"audience","name":"github"},{"name":"corp"}],"persons":[]})"});
  EXPECT_TRUE(people.is_job("github:repo:octo/app:ref:refs/tags/v1"));
  EXPECT_FALSE(people.is_job("corp:00u1"));
  EXPECT_FALSE(people.is_job("github"));
}

TEST(KnownPeople, CanTellOnlyByAPolicy) {
  EXPECT_FALSE(seen({policy, "erased"}, "alice").is_conclusive());
  EXPECT_TRUE(seen().is_conclusive());
}

}  // namespace
}  // namespace quorate::revocation
