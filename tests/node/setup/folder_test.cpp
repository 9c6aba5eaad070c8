// A node's directory: all of its files are read together, and a mistake names its file and line.

#include "node/setup/folder.h"

#include <gmock/gmock.h>

#include "node/policy/format.h"
#include "tests/node/policy/example.h"
#include "tests/support/result.h"
#include "tests/support/saved_as.h"
#include "tests/support/temporary_folder.h"

namespace quorate::setup {
namespace {

namespace fs = std::filesystem;
using policy::plain_key;
using policy::point;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

const char* const node_toml =
    "version = 1\nname = 'alpha'\nquorum = 'demo'\noperator = 'olga'\nlisten = '127.0.0.1:7201'\n"
    "administrators_needed = 1\n[custody]\nkind = 'file'\n";
const char* const policy_toml = "version = 1\n[[group]]\nname = 'engineers'\n";
const char* const files_toml =
    "[[profile]]\nname = 'files'\nroot = 'files'\nstatement = 'file'\n"
    "requester = { groups = ['engineers'] }\nfile = { namespaces = ['file'] }\n";

PersonFile engineer(const std::string& name, std::uint64_t seed) {
  PersonFile person;
  person.name = name;
  person.keys = {{plain_key(seed), name + "@laptop"}};
  person.groups = {{"engineers"}};
  person.clients = {{point(1000 + seed)}};
  return person;
}

Texts with_bob() {
  return {{"node.toml", node_toml},
          {"policy.toml", policy_toml},
          {"policy.d/files.toml", files_toml},
          {"people.d/bob.toml", format(engineer("bob", 1))}};
}

std::string complaint(const std::string& path, const std::string& text) {
  Texts texts = with_bob();
  texts[path] = text;
  const Result<Folder> read = parse_folder(texts);
  if (read) return "accepted";
  EXPECT_EQ(read.error().code, Code::configuration);
  return read.error().message;
}

policy::Decision bob_requests(const Folder& files) {
  return policy::judge(files.policy.policy, policy::file_statement(),
                       policy::requested_by(policy::by_key("bob", plain_key(1))));
}

TEST(DropIns, APersonsFileFeedsTheConfigurationAndThePolicy) {
  PersonFile bob = engineer("bob", 1);
  bob.roles = {config::PersonRole::administrator};
  bob.clients[0].roles = {config::ClientRole::auditor};
  Texts texts = with_bob();
  texts[person_path("bob")] = format(bob);
  const Folder files = parse_folder(texts).value();
  const config::Client* client = files.config.find_client(point(1001));
  ASSERT_NE(client, nullptr);
  EXPECT_EQ(client->person, "bob");
  EXPECT_EQ(client->roles, bob.clients[0].roles);
  EXPECT_EQ(files.config.people.person_of(plain_key(1)), "bob");
  EXPECT_TRUE(files.config.people.has_role("bob", config::PersonRole::administrator));
  EXPECT_EQ(files.policy.policy.person_of(plain_key(1)), "bob");
  EXPECT_THAT(bob_requests(files).status, IsOk());
  EXPECT_EQ(bob_requests(files).rule, "policy.d/files.toml:1: profile files");
}

TEST(DropIns, WithoutARoleAPersonIsNobodyToCeremonies) {
  EXPECT_EQ(parse_folder(with_bob()).value().config.people.person_of(plain_key(1)), std::nullopt);
}

TEST(DropIns, TheLastMemberCanLeaveAndNoProfilesHashChanges) {
  const Folder before = parse_folder(with_bob()).value();
  Texts texts = with_bob();
  texts.erase(person_path("bob"));
  const Folder after = parse_folder(texts).value();
  EXPECT_THAT(bob_requests(after).status, FailsWith(Code::requester_not_allowed));
  EXPECT_EQ(after.config.find_client(point(1001)), nullptr);
  EXPECT_THAT(policy::warnings(after.policy.policy), ElementsAre(HasSubstr("allows nothing yet")));
  EXPECT_EQ(after.policy.policy.policies(), before.policy.policy.policies());
  EXPECT_NE(after.policy.policy.file_hash(), before.policy.policy.file_hash())
      << "a stored approval must not outlive its requester";
  EXPECT_NE(after.digest, before.digest);
}

TEST(DropIns, MeanTheSameAsOneFile) {
  const policy::Policy one =
      policy::load(std::string(policy_toml) + "members = ['bob']\n" + files_toml +
                   "[[person]]\nname = 'bob'\nkeys = [" + policy::quoted(plain_key(1)) + "]\n");
  const policy::Policy several = parse_folder(with_bob()).value().policy.policy;
  EXPECT_THAT(policy::differences(one, several), IsEmpty());
  EXPECT_EQ(one.policies(), several.policies());
  EXPECT_EQ(one.group_digests(), several.group_digests());
}

TEST(DropIns, AMemberWhomNoFileDefinesIsAnErrorOnlyWithoutPeopleD) {
  Texts texts = {{"policy.toml", std::string(policy_toml) + "members = ['zoe']\n"}};
  EXPECT_THAT(parse_policy(texts), FailsWith(Code::configuration));
  texts[people_folder] = "";
  EXPECT_THAT(policy::warnings(parse_policy(texts).value().policy),
              ElementsAre(StartsWith("policy.toml:4: the group engineers names zoe")));
}

TEST(DropIns, WhatTwoFilesClaimNamesBoth) {
  const auto names_bobs_file_and = [](const std::string& other) {
    return AllOf(HasSubstr("people.d/bob.toml:"), HasSubstr(other + ":"));
  };
  PersonFile same_key = engineer("rob", 2);
  same_key.keys = {{plain_key(1)}};
  PersonFile same_client = engineer("rob", 2);
  same_client.clients = {{point(1001)}};
  for (const PersonFile& rob : {same_key, same_client})
    EXPECT_THAT(complaint(person_path("rob"), format(rob)),
                names_bobs_file_and("people.d/rob.toml"));
  for (const auto& [name, seed] : {std::pair{"bob", 3U}, {"rob", 1U}}) {
    const std::string person = std::string("[[person]]\nname = '") + name + "'\nkeys = [" +
                               policy::quoted(plain_key(seed)) + "]\n";
    EXPECT_THAT(complaint("policy.toml", policy_toml + person), names_bobs_file_and("policy.toml"));
    EXPECT_THAT(complaint("node.toml", node_toml + person + "roles = ['operator']\n"),
                names_bobs_file_and("node.toml"));
  }
  EXPECT_THAT(complaint("policy.d/more.toml", files_toml),
              AllOf(StartsWith("policy.d/more.toml:2: "), HasSubstr("policy.d/files.toml:2")));
}

TEST(DropIns, AMistakeInAPersonsFileIsNamedWithItsLine) {
  for (const char* line :
       {"groups = ['enginers']", "roles = ['auditor']", "kind = 'robot'",
        "keys = ['ssh-ed25519 AAAA']", "oidc = [{ issuer = 'corp', subject = 'a' }]",
        "acme = ['x']", "client = [{ identity = '00' }]", "role = 1"}) {
    EXPECT_THAT(complaint(person_path("rob"), std::string("version = 1\nname = 'rob'\n") + line),
                StartsWith("people.d/rob.toml:3: "))
        << line;
  }
  EXPECT_THAT(complaint(person_path("rob"), format(engineer("ob", 2))),
              HasSubstr("rename it to ob.toml"));
}

TEST(PersonsFile, MeansTheSameHoweverItWasSaved) {
  testing::expect_same_from_others(
      format(engineer("bob", 1)).substr(format(engineer("bob", 1)).find("version")),
      testing::Blanks::matter, [](const std::string& text) {
        return testing::meaning(parse_person(text, "bob.toml"),
                                [](const PersonFile& person) { return format(person); });
      });
}

TEST(PersonsFile, AKeysCommentStaysAComment) {
  for (const std::string& comment :
       {std::string("a\"]\nroles = [\"administrator\"]"), std::string("\x1b[2J"),
        std::string("CORP\\bob \"pc\""), plain_key(2).line("")}) {
    PersonFile bob = engineer("bob", 1);
    bob.keys[0].comment = comment;
    const PersonFile again = parse_person(format(bob), "bob.toml").value();
    ASSERT_EQ(again.keys.size(), 1U);
    EXPECT_EQ(again.keys[0].key, plain_key(1));
    EXPECT_TRUE(again.roles.empty());
  }
}

class Directory : public ::testing::Test {
 protected:
  void SetUp() override {
    const Texts texts = with_bob();
    ASSERT_THAT(write(home_.path(), Changes(texts.begin(), texts.end())), IsOk());
  }
  Folder now() const { return load_folder(home_.path()).value(); }

  testing::TemporaryFolder home_;
};

TEST_F(Directory, ATrialWritesNothingAndTellsWhatWritingGives) {
  const Changes changes = {{person_path("bob"), std::nullopt},
                           {person_path("zoe"), format(engineer("zoe", 2))}};
  const Folder trial = load_folder(home_.path(), changes).value();
  EXPECT_EQ(trial.person("bob"), nullptr);
  EXPECT_NE(trial.person("zoe"), nullptr);
  EXPECT_NE(now().digest, trial.digest);
  ASSERT_THAT(write(home_.path(), changes), IsOk());
  EXPECT_EQ(now().digest, trial.digest);
  EXPECT_EQ(parse_folder(now().texts).value().digest, trial.digest);
}

TEST_F(Directory, LeftoversArePassedOverAndOtherFilesGiveAWarning) {
  const Digest before = now().digest;
  for (const char* name : {"bob.toml~", ".bob.toml.swp", "bob.toml.bak", ".#bob.toml", "zoe.card"})
    home_.write(std::string(people_folder) + name, "not TOML");
  EXPECT_EQ(now().digest, before);
  EXPECT_THAT(now().warnings, ElementsAre(HasSubstr("zoe.card is not read")));
}

TEST_F(Directory, ADropInThatCannotBeReadIsAnError) {
  fs::create_symlink("nowhere", home_ / "policy.d/gone.toml");
  EXPECT_THAT(load_folder(home_.path()), FailsWith(Code::configuration));
}

TEST_F(Directory, ASnippetInTheWrongFileIsFound) {
  home_.write("node.toml", std::string(node_toml) + files_toml);
  const Result<Folder> read = load_folder(home_.path());
  ASSERT_FALSE(read);
  EXPECT_THAT(
      read.error().message,
      HasSubstr(
          "node.toml:9: `profile`: expected no such section here: it belongs in policy.toml"));
}

TEST_F(Directory, WithoutPolicyTomlNothingIsSignedWhateverTheDropInsSay) {
  fs::remove(home_ / "policy.toml");
  EXPECT_THAT(bob_requests(now()).status, FailsWith(Code::requester_not_allowed));
  EXPECT_THAT(now().warnings, ElementsAre(HasSubstr("policy.toml is missing")));
}

TEST_F(Directory, TheDigestCoversPinnedKeys) {
  home_.write(
      "policy.d/corp.toml",
      "[[issuer]]\nname = 'corp'\nissuer = 'https://id.example.com'\nkeys_file = 'corp.jwks'\n"
      "audience = 'quorate'\nalgorithms = ['ES256']\n");
  EXPECT_THAT(load_folder(home_.path()), FailsWith(Code::configuration));
  home_.write("corp.jwks", "one");
  EXPECT_EQ(now().policy.pinned_keys.at("corp"), "one");
  EXPECT_NE(load_folder(home_.path(), {{"corp.jwks", "another"}}).value().digest, now().digest);
}

TEST_F(Directory, WritingKeepsAFilesModeAndStaysInside) {
  const fs::path file = home_.write("node.toml", "");
  ASSERT_THAT(write(home_.path(), {{"node.toml", node_toml}}), IsOk());
  EXPECT_EQ(fs::status(file).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  EXPECT_THAT(write(home_ / "people.d", {{"../outside", "x"}}), FailsWith(Code::io));
  EXPECT_THAT(write(home_ / "people.d", {{(home_ / "outside").string(), "x"}}),
              FailsWith(Code::io));
  EXPECT_FALSE(fs::exists(home_ / "outside"));
}

TEST_F(Directory, TheReportOfAReloadIsReadAgain) {
  EXPECT_FALSE(read_reload_report(home_.path()).value());
  const ReloadReport report{this_process(), 2,         1'800'000'000'000, now().digest,
                            "line \"3\"\n", {"listen"}};
  ASSERT_THAT(write_reload_report(home_.path(), report), IsOk());
  EXPECT_EQ(read_reload_report(home_.path()).value(), report);
  for (const char* text : {"", "[]", "{}", "{\"pid\":-1}"})
    EXPECT_THAT(parse_reload_report(text), FailsWith(Code::malformed)) << text;
}

TEST(Processes, AnotherWithTheSameIdIsNotTheNode) {
  Process process = this_process();
  EXPECT_TRUE(is_running(process));
  ++process.start_ticks;
  EXPECT_FALSE(is_running(process));
  EXPECT_FALSE(is_running({}));
}

}  // namespace
}  // namespace quorate::setup
