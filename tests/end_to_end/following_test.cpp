// A client that led no ceremony, and so has an old pin or none. Each test has a root of its own.

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "tests/end_to_end/dev_quorum.h"

namespace quorate::testing {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;
using ::testing::StartsWith;

class Following : public DevQuorum {
 protected:
  static void SetUpTestSuite() { begin("--custody file"); }
  void SetUp() override {
    DevQuorum::SetUp();
    said("rm -rf old new && cp -r d/client old && cp -r old new && rm -r new/roots && date >note");
  }
  static std::string said(const std::string& line, int exit = 0) {
    const Ended ended = run(line);
    EXPECT_EQ(ended.exit, exit) << line << "\n" << shown(ended);
    return exit == 0 ? ended.out : ended.out + ended.complaints;
  }
  static json status_of(const std::string& root, const std::string& home) {
    const json status = json::parse(run("quorate status --json --home " + home).out);
    for (const json& one : status["roots"]) {
      if (one["name"] == root) return one;
    }
    return {};
  }
};

TEST_F(Following, SignsAndAuditsAcrossEpochs) {
  const std::string signing = "quorate sign --root files --force note --home ";
  said("echo early >early && quorate sign --root files --nodes alpha,charlie early");
  said("quorate root refresh files");
  kill_node("bravo");
  // A home that can't be written, even by root.
  said("cp -r old fixed && rm -f fixed/roots/.lock && mkdir fixed/roots/.lock");
  said(signing + "fixed && cmp old/roots/files fixed/roots/files");
  said(signing + "old && cmp old/roots/files d/client/roots/files");
  expect_verified("note");

  said(
      "quorate dev up --dir d && quorate root reshare files --threshold 3 --members "
      "alpha,bravo,charlie");
  said(
      "cp -r old few && sed -i '/^name = \"charlie\"/,$d' few/roster.toml && sed -i '$d' "
      "few/roster.toml");
  // Its owner has taken charlie out. A home that never had charlie learns it from its card.
  EXPECT_THAT(said(signing + "few", 3), HasSubstr("quorate roster add"));
  said("rm few/roster.learned");
  EXPECT_THAT(said(signing + "few 2>&1"), HasSubstr("(3 of 3)"));
  EXPECT_THAT(said("quorate roster show --home few"), HasSubstr("name = \"charlie\""));
  EXPECT_THAT(said(signing + "old 2>&1"), HasSubstr("(3 of 3)"));
  said("quorate root reshare files --threshold 2 --members alpha,bravo");
  EXPECT_THAT(said("quorate root show files --home fixed"), HasSubstr("2 of 2"));

  EXPECT_THAT(said("quorate audit trace early.sig --home new"), HasSubstr("approved: 2 ledgers"));
  const json audit = json::parse(said("quorate audit verify --json --home new"));
  EXPECT_GE(audit["settled"], 4);
  EXPECT_EQ(audit["of_unknown_epochs"], 0);

  said("quorate root retire files --drill");
  EXPECT_THAT(said(signing + "old", 1), HasSubstr("turned off for a drill"));
  EXPECT_EQ(status_of("files", "old")["state"], "drill");
  EXPECT_THAT(said("rm -r new/roots && quorate root list --home new"), HasSubstr("files"));
}

TEST_F(Following, AttestsInTheNewEpoch) {
  const std::string key = json::parse(said("quorate root show access --json"))["root_id"];
  shell().write("policy.toml", "[[root]]\nname = \"eu\"\ntype = \"ed25519\"\nkey = \"" + key +
                                   "\"\noperator = \"ops\"\n[require]\nrule = \"eu\"\n");
  said("quorate root refresh access");
  said(
      "quorate attest --home old --policy policy.toml --aud https://gateway.dev --res wiki/home "
      "--act read -o wiki.json && cmp old/roots/access d/client/roots/access");
}

TEST_F(Following, AnImportedRootIsMarkedWhereverItIsShown) {
  const std::string mark = "imported: whoever held this key before can still sign alone";
  said(
      "ssh-keygen -q -t ed25519 -N '' -f key && echo alone >alone && ssh-keygen -Y sign -n file -f "
      "key alone && quorate root import kept --purpose file --threshold 2 --members "
      "alpha,bravo,charlie --from key --keep-key");
  const json root = status_of("kept", "new");
  EXPECT_EQ(root["imported"], true);
  EXPECT_EQ(root["pinned"], false);
  EXPECT_THAT(said("quorate root show kept --home old"), HasSubstr(mark));
  EXPECT_THAT(said("quorate root list --home old"), HasSubstr(mark));
  const std::string traced = said("quorate audit trace alone.sig --home new", 1);
  EXPECT_THAT(traced, HasSubstr(mark));
  EXPECT_THAT(traced, HasSubstr("by whoever held the key before"));
  EXPECT_THAT(
      said("quorate trust draft | sed 's/^# \\(\\[\\[\\|name\\|operator\\)/\\1/' >trust.toml && "
           "quorate trust propose trust.toml && quorate trust show | grep kept"),
      HasSubstr("1 of 1"));
}

// A ledger that went back would spoil the audits of other tests.
class FollowingABackup : public Following {};

TEST_F(FollowingABackup, StatusBeginsWithTheEpochThatANodeForgot) {
  stop_node("charlie");
  said("cp -a d/nodes/charlie backup && quorate dev up --dir d && quorate root refresh files");
  stop_node("charlie");
  said("rm -r d/nodes/charlie && mv backup d/nodes/charlie && quorate dev up --dir d");
  const std::string words = said("quorate status --home old", 1);
  EXPECT_THAT(words, StartsWith("ALARM: root files"));
  EXPECT_THAT(words, HasSubstr("`quorate root repair files --lost charlie`"));
  said("quorate root repair files --lost charlie");
  EXPECT_EQ(status_of("files", "old")["usable"], 3);
}

}  // namespace
}  // namespace quorate::testing
