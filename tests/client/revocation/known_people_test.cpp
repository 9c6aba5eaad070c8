// Whether a name is anybody's, by what ledgers say.

#include "client/revocation/known_people.h"

#include <gtest/gtest.h>

namespace quorate::trust {
namespace {

constexpr std::string_view policy =
    R"({"groups":[],"issuers":[{"name":"corp"}],"persons":[)"
    R"({"keys":["SHA256:a","SHA256:shared"],"name":"alice","oidc":[{"issuer":"corp","subject":"00u1"}]},)"
    R"({"keys":["SHA256:b","SHA256:shared"],"name":"bob","oidc":[]}]})";

KnownPeople seen() {
  KnownPeople people;
  people.see_policy(bytes_of(policy));
  return people;
}

TEST(KnownPeople, AreThoseOfPoliciesAndWhoeverAsked) {
  KnownPeople people = seen();
  people.see_name("elsewhere:00u7");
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
  KnownPeople people;
  people.see_policy(bytes_of(R"({"persons":[{"name":"carol"}]})"), KnownPeople::Age::former);
  EXPECT_FALSE(people.is_of_the_past("carol")) << "nobody can tell";
  people.see_policy(bytes_of(policy));
  people.see_name("dave");
  for (const char* name : {"carol", "dave"}) {
    EXPECT_TRUE(people.knows(name) && people.is_of_the_past(name)) << name;
  }
  for (const char* name : {"alice", "corp:never-asked", "nobody"}) {
    EXPECT_FALSE(people.is_of_the_past(name)) << name;
  }
}

TEST(KnownPeople, JobsAreOfIssuersThatBindByAudience) {
  KnownPeople people;
  people.see_policy(bytes_of(
      R"({"issuers":[{"binding":"audience","name":"github"},{"name":"corp"}],"persons":[]})"));
  EXPECT_TRUE(people.is_job("github:repo:octo/app:ref:refs/tags/v1"));
  EXPECT_FALSE(people.is_job("corp:00u1"));
  EXPECT_FALSE(people.is_job("github"));
}

TEST(KnownPeople, CanTellOnlyByAPolicy) {
  KnownPeople people;
  people.see_name("alice");
  people.see_policy(bytes_of("erased"));
  EXPECT_FALSE(people.can_tell());
  EXPECT_TRUE(seen().can_tell());
}

TEST(KnownPeople, KeysHaveOwners) {
  const KnownPeople people = seen();
  EXPECT_FALSE(people.is_key_of_others("SHA256:a", {"alice"}));
  EXPECT_FALSE(people.is_key_of_others("SHA256:unknown", {"alice"}));
  EXPECT_TRUE(people.is_key_of_others("SHA256:b", {"alice"}));
  EXPECT_TRUE(people.is_key_of_others("SHA256:shared", {"alice"}));
  EXPECT_FALSE(people.is_key_of_others("SHA256:shared", {"alice", "bob"}));
}

}  // namespace
}  // namespace quorate::trust
