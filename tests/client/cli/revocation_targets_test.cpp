// What `quorate revoke` takes words for, with files and with what nodes know.

#include "client/operations/revocation/revocation_targets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "client/cli/console.h"
#include "crypto/base/hex.h"
#include "tests/client/cli/saved_request.h"
#include "tests/support/signed_trust.h"
#include "tests/support/temporary_folder.h"

namespace quorate::cli {
namespace {

using revocation::KnownPeople;
using statement::RevocationType;
using ::testing::HasSubstr;

class Things : public ::testing::Test {
 protected:
  CommandResult<std::vector<RevocationTarget>> read(const std::vector<std::string>& typed) const {
    return read_targets(typed, {}, {}, console_);
  }
  // Read, and checked against what nodes know.
  CommandResult<Done> judge(const std::vector<std::string>& typed,
                            const KnownPeople& people) const {
    QUORATE_TRY(const std::vector<RevocationTarget> things, read(typed));
    return check_names(things, people, {}, console_);
  }
  std::string path(const std::string& name) const { return (folder_ / name).string(); }
  static KnownPeople people_of(std::string_view policy, const revocation::Names& requesters = {}) {
    revocation::PeopleSource witness{"alpha", testing::numbered_key(1).public_key(), true};
    witness.policy.see({}, bytes_of(policy));
    witness.users[""] = requesters;
    KnownPeople people;
    people.see(witness);
    return people;
  }
  static KnownPeople alice() { return people_of(R"({"persons":[{"name":"alice"}]})"); }

  const Console console_{Style::text, ShowProgress::automatic};
  const testing::TemporaryFolder folder_;
  const ssh::PublicKey key_ = ssh::PublicKey::of(testing::numbered_key(7).public_key());
};

TEST_F(Things, AFileIsTheKeyInItAlsoWithoutItsEnding) {
  folder_.write("bob.pub", key_.line("bob@old") + "\r\n");  // a Windows editor saved it
  folder_.write("bob", "-----BEGIN OPENSSH PRIVATE KEY-----\n");
  for (const std::string& typed : {path("bob.pub"), "key:" + path("bob.pub"), path("bob")}) {
    const auto things = read({typed});
    ASSERT_TRUE(things.has_value()) << typed << ": " << things.error().what;
    EXPECT_EQ(things->front().reading.what.type, RevocationType::key) << typed;
    EXPECT_EQ(things->front().reading.what.value, key_.fingerprint()) << typed;
  }
}

TEST_F(Things, ARequestInAFileIsThatRequest) {
  const statement::Request request = a_request(a_statement(), "");
  save(path("r.request"), request);
  const auto things = read({path("r.request")});
  ASSERT_TRUE(things.has_value()) << things.error().what;
  EXPECT_EQ(things->front().reading.what.value, to_hex(statement::request_id(request.statement)));
}

TEST_F(Things, AFileThatIsNotThereOrHoldsNothingIsNobody) {
  folder_.write("notes.pub", "remember the milk\n");
  for (const std::string& typed : {path("carol"), path("carol.pub"), path("notes.pub")}) {
    const CommandResult<Done> judged = judge({typed}, alice());
    ASSERT_FALSE(judged.has_value()) << typed;
    EXPECT_EQ(judged.error().exit, Exit::usage) << typed;
  }
}

TEST_F(Things, ANameThatNoNodeKnowsIsAskedFor) {
  EXPECT_TRUE(judge({"alice"}, alice()).has_value());
  EXPECT_TRUE(judge({"person:mallory"}, alice()).has_value());
  const CommandResult<Done> unknown = judge({"alcie"}, alice());
  ASSERT_FALSE(unknown.has_value());
  EXPECT_EQ(unknown.error().exit, Exit::usage);
  EXPECT_THAT(unknown.error().what, HasSubstr("Did you mean alice?"));
  EXPECT_THAT(unknown.error().next, HasSubstr("person:alcie"));
}

TEST_F(Things, AnAddressBesideSomebodyKnownIsWhatAGatewayCallsHim) {
  EXPECT_TRUE(judge({"alice", "alice@example.com"}, alice()).has_value());
  EXPECT_FALSE(judge({"alice@example.com"}, alice()).has_value());
}

TEST_F(Things, ASubjectThatNoPolicyOrRecordHasIsAskedFor) {
  const KnownPeople people = people_of(
      R"({"issuers":[{"name":"corp"}],"persons":[{"name":"alice","oidc":[{"issuer":"corp","subject":"00u1x7"}]}]})");
  EXPECT_TRUE(judge({"corp:00u1x7", "person:corp:00u1x8"}, people).has_value());
  const CommandResult<Done> judged = judge({"corp:00u1x8"}, people);
  ASSERT_FALSE(judged.has_value());
  EXPECT_EQ(judged.error().exit, Exit::usage);
  EXPECT_THAT(judged.error().what, HasSubstr("no node knows anybody"));
}

TEST_F(Things, WhatIsTakenAllTheSameIsNoted) {
  KnownPeople people = people_of(
      R"({"issuers":[{"binding":"audience","name":"github"}],"persons":[{"name":"alice"}]})",
      {"carol", "github:repo:octo/app:ref:refs/tags/v1"});
  people.see_subject("{oidc.email.local}");
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"alcie", "Did you mean alice?"},
      {"carol", "only older policies or records"},
      {"github:repo:octo/app:ref:refs/tags/v1", "one branch or tag"},
  };
  for (const auto& [typed, noted] : cases) {
    ::testing::internal::CaptureStderr();
    EXPECT_TRUE(judge({typed}, people).has_value()) << typed;
    EXPECT_THAT(::testing::internal::GetCapturedStderr(), HasSubstr(noted)) << typed;
  }
}

TEST_F(Things, WhereNobodyCanTellAPlainNameIsTaken) {
  EXPECT_TRUE(judge({"alice", "bob@example.com"}, KnownPeople()).has_value());
  for (const char* typed : {"./bob", "bob-cert.pbu", "ssh-user:17466924387116556552", "Bob"}) {
    EXPECT_FALSE(judge({typed}, KnownPeople()).has_value()) << typed;
  }
}

}  // namespace
}  // namespace quorate::cli
