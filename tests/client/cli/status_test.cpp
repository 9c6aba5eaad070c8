#include "client/cli/format_status.h"

#include <gmock/gmock.h>

#include "client/rpc/catching_up.h"
#include "client/status/doctor_checks.h"
#include "tests/support/dealer.h"

namespace quorate::cli {
namespace {

using status::SeenHeads;
using status::StatusReport;
using ::testing::AnyOf;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;

// Points that parse: the commitments of a polynomial.
const dkg::Commitments& points() {
  static const dkg::Commitments list = [] {
    testing::SeededEntropy entropy(1);
    return testing::deal(8, 8, entropy).commitments;
  }();
  return list;
}

home::Roster roster() {
  return {"test",
          {{"alpha", "ops-a", {"127.0.0.1", 1}, points()[0], points()[0]},
           {"bravo", "ops-b", {"127.0.0.1", 2}, points()[1], points()[1]},
           {"charlie", "ops-c", {"127.0.0.1", 3}, points()[2], points()[2]}}};
}

ceremony::EpochRecord record(const std::string& name, std::uint16_t threshold) {
  ceremony::EpochRecord out{name, "file", {1, threshold, {}}, {}, {}};
  out.commitments().assign(points().begin() + 3, points().begin() + 3 + threshold);
  for (std::uint16_t i = 0; i < 3; ++i) {
    out.members.members.push_back({testing::identifier(i + 1u), points()[i]});
  }
  return out;
}

rpc::DescribedRoot described(const ceremony::EpochRecord& of, wire::RootState state) {
  return {ceremony::encode(of), of, state};
}

class StatusTest : public ::testing::Test {
 protected:
  StatusTest() {
    for (const home::RosterNode& node : roster().nodes) {
      answers.push_back({node, rpc::Description{node.name,
                                                node.operator_name,
                                                "0.1.0",
                                                "file (not an HSM)",
                                                "ready",
                                                {},
                                                {},
                                                {},
                                                ""}});
    }
  }
  void know(std::size_t node, const ceremony::EpochRecord& root,
            wire::RootState state = wire::RootState::active) {
    answers[node].description->roots.push_back(described(root, state));
  }
  void lose(std::size_t node) {
    answers[node].description = fail(Code::unreachable, "Connection refused");
  }
  StatusReport judged(const std::vector<ceremony::EpochRecord>& pinned) const {
    rpc::UpdatedRoots seen{{}, answers};
    for (const auto& root : pinned) seen.roots.emplace(root.root, rpc::UpdatedRoot{root});
    return status::build_report(points()[7], roster(), seen, time_s, heads);
  }
  rpc::DescribedRoot& told(std::size_t node) { return answers[node].description->roots.at(0); }
  ceremony::EpochRecord known_to_all() {
    for (std::size_t i = 0; i < 3; ++i) know(i, record("files", 2));
    return record("files", 2);
  }
  wire::Details& details_of(std::size_t node) {
    std::optional<wire::Details>& told = answers[node].description->details;
    if (!told) {
      told = {{"bob", {"auditor"}, "bob", {"engineers"}, {"SHA256:bob"}},
              {{"engineer-ssh", "files", {1}}},
              {{"engineers", {2}, {"alice", "bob"}}}};
    }
    return *told;
  }
  ceremony::EpochRecord detailed_by_all() {
    for (std::size_t i = 0; i < 3; ++i) details_of(i);
    return known_to_all();
  }
  void reject_client(std::size_t node) {
    answers[node].description = fail(Code::not_pinned, "this node does not know this client");
  }

  std::vector<rpc::NodeDescription> answers;
  SeenHeads heads;
  std::uint64_t time_s = 1'767'225'600;
};

TEST_F(StatusTest, CountsTheFailuresThatARootStillSurvives) {
  const auto root = record("files", 2);
  for (std::size_t i = 0; i < 3; ++i) know(i, root);
  EXPECT_EQ(judged({root}).roots[0].survives(), 1);
  EXPECT_EQ(exit_of(judged({root})), Exit::done);

  lose(1);
  EXPECT_EQ(judged({root}).roots[0].survives(), 0);
  EXPECT_EQ(exit_of(judged({root})), Exit::done);

  lose(2);
  const StatusReport report = judged({root});
  EXPECT_EQ(report.roots[0].survives(), -1);
  EXPECT_EQ(exit_of(report), Exit::too_few);
  EXPECT_NE(formatted(report).find("can't sign: 1 more needed"), std::string::npos);
  EXPECT_NE(formatted(report).find("charlie does not answer: Connection refused"),
            std::string::npos);
}

TEST_F(StatusTest, DoesNotCountANodeWhoseTokenOrShareIsGone) {
  const auto root = record("files", 2);
  know(0, root);
  know(1, root, wire::RootState::share_missing);
  know(2, root);
  answers[2].description->custody_state = "token absent: put it back";
  const StatusReport report = judged({root});
  EXPECT_EQ(report.roots[0].usable(), 1u);
  EXPECT_EQ(exit_of(report), Exit::too_few);
  EXPECT_EQ(report.roots[0].members[1].problem, "share_missing");
  EXPECT_EQ(report.roots[0].members[2].problem, "token absent: put it back");
}

TEST_F(StatusTest, DoesNotCountANodeThatDescribesAnotherRootOfTheName) {
  const auto root = record("files", 2);
  auto other = root;
  other.transcript[0] ^= 1;
  know(0, root);
  know(1, root);
  know(2, other);
  EXPECT_EQ(judged({root}).roots[0].usable(), 2u);
}

TEST_F(StatusTest, PutsWhatIsWorstOnTop) {
  const auto strong = record("strong", 2);
  const auto weak = record("weak", 3);
  for (std::size_t i = 0; i < 2; ++i) {
    know(i, strong);
    know(i, weak);
  }
  lose(2);
  const StatusReport report = judged({strong, weak});
  EXPECT_EQ(report.roots[0].record.root, "weak");
  EXPECT_EQ(report.nodes[0].name, "charlie");
  EXPECT_EQ(json_of(roster(), report)["roots"][0]["survives"], -1);
}

TEST_F(StatusTest, ShowsHowFarEachLedgerReaches) {
  heads.emplace("bravo", ledger::Checkpoint{"test/bravo", {52, {0xab}}});
  const StatusReport report = judged({});
  EXPECT_NE(formatted(report).find("ledger 52 records, hash ab00000000000000"), std::string::npos)
      << formatted(report);
  const Json json = json_of(roster(), report);
  EXPECT_EQ(json["nodes"][1]["ledger"]["size"], 52);
  EXPECT_TRUE(json["nodes"][0]["ledger"].is_null());
}

TEST_F(StatusTest, SaysLoudlyThatALedgerWasCut) {
  const auto root = record("files", 2);
  for (std::size_t i = 0; i < 3; ++i) know(i, root);
  heads.emplace("charlie", fail(Code::ledger_rewritten, "it shows 3 records, and has signed 7"));
  const StatusReport report = judged({root});
  EXPECT_EQ(exit_of(report), Exit::refused);
  EXPECT_EQ(report.nodes[0].name, "charlie");
  EXPECT_NE(formatted(report).find("ITS LEDGER WAS CUT OR REWRITTEN: it shows 3 records"),
            std::string::npos);
  EXPECT_EQ(json_of(roster(), report)["nodes"][0]["ledger_rewritten"], true);
}

TEST_F(StatusTest, SaysThatABrokenPolicyIsNotInForce) {
  answers[0].description->policy_error = "policy.toml:7: expected a group";
  EXPECT_NE(formatted(judged({})).find("not in force: policy.toml:7: expected a group"),
            std::string::npos);
}

TEST_F(StatusTest, NamesTheNodesWhosePoliciesDiffer) {
  EXPECT_EQ(formatted(judged({})).find("policies differ"), std::string::npos);
  answers[1].description->policies[0] = 0x77;
  const std::string words = formatted(judged({}));
  EXPECT_NE(words.find("0000000000000000  alpha charlie\n  7700000000000000  bravo\n"),
            std::string::npos)
      << words;
  EXPECT_NE(words.find("quorate-node policy diff"), std::string::npos);
  EXPECT_EQ(json_of(roster(), judged({}))["policies_agree"], false);
}

TEST_F(StatusTest, NamesTheGroupAndTheProfileThatDiffer) {
  const auto root = detailed_by_all();
  EXPECT_EQ(json_of(roster(), judged({root}))["policies_agree"], true);
  details_of(2).groups = {{"engineers", {3}, {"alice"}}};
  EXPECT_THAT(formatted(judged({root})),
              HasSubstr("  charlie: group engineers differs: lacks bob\n"));
  EXPECT_EQ(json_of(roster(), judged({root}))["policies_agree"], false);
  details_of(1).profiles[0].hash = {9};
  answers[1].description->policies[0] = 0x77;
  const std::string words = formatted(judged({root}));
  EXPECT_THAT(words, HasSubstr("  bravo: profile engineer-ssh differs\n"));
  EXPECT_THAT(words, Not(HasSubstr("7700000000000000")));
  EXPECT_EQ(json_of(roster(), judged({root}))["differences"].size(), 2u);
}

TEST_F(StatusTest, NamesOfGroupsAndMembersStayText) {
  const auto root = detailed_by_all();
  details_of(2).groups = {{"engineers", {3}, {"\x1b[2J"}}, {"x\x1b[2J", {4}}};
  EXPECT_THAT(formatted(judged({root})), HasSubstr("there is none at alpha, bravo"));
  EXPECT_THAT(formatted(judged({root})), Not(HasSubstr("\x1b")));
}

TEST_F(StatusTest, DoesNotCompareWhatAGuestIsTold) {
  const auto root = detailed_by_all();
  details_of(2) = {};
  answers[2].description->policies[0] = 0x77;
  EXPECT_TRUE(judged({root}).do_policies_agree());
  EXPECT_THAT(formatted(judged({root})), HasSubstr("is a guest at charlie"));
}

TEST_F(StatusTest, TellsANewcomerWhatToDoFirst) {
  for (std::size_t i = 0; i < 3; ++i) reject_client(i);
  const std::string words = formatted(judged({}));
  EXPECT_TRUE(words.starts_with("needs attention\n  the nodes don't know this computer yet"))
      << words;
  EXPECT_THAT(words, Not(HasSubstr("does not answer")));
  EXPECT_THAT(words, Not(HasSubstr("none yet")));
}

TEST_F(StatusTest, SaysOnceAndFirstThatANodeIsDown) {
  const auto root = known_to_all();
  const auto other = record("other", 2);
  for (std::size_t i = 0; i < 3; ++i) know(i, other);
  lose(2);
  const std::string words = formatted(judged({root, other}));
  EXPECT_EQ(words.find("Connection refused"), words.rfind("Connection refused")) << words;
  EXPECT_LT(words.find("Connection refused"), words.find("no spare node")) << words;
}

TEST_F(StatusTest, IsTooFewWhenNotOneNodeAnswers) {
  for (std::size_t i = 0; i < 3; ++i) lose(i);
  EXPECT_EQ(exit_of(judged({})), Exit::too_few);
}

TEST_F(StatusTest, SaysMoreTheOlderSharesGet) {
  const auto root = known_to_all();
  for (std::size_t i = 0; i < 3; ++i) {
    told(i).lifecycle.not_before = time_s;
    answers[i].description->refresh_every_s = 3600;  // and still one a day
  }
  told(0).lifecycle.not_before *= 2;  // a liar
  lose(2);
  time_s += 2UL * 86'400;
  EXPECT_THAT(formatted(judged({root})), Not(HasSubstr("shares are")));
  time_s += 86'400;
  EXPECT_THAT(formatted(judged({root})),
              HasSubstr("shares are 3 days old; missing from the refresh: charlie"));
  EXPECT_THAT(formatted(judged({root})), Not(HasSubstr("reshare")));
  time_s += 1;
  EXPECT_THAT(formatted(judged({root})),
              HasSubstr("`quorate root reshare files --threshold 2 --members alpha,bravo`"));
}

TEST_F(StatusTest, ARetiredRootIsNoFailureButOneNodeDoesNotRetireIt) {
  const auto root = known_to_all();
  told(0).state = wire::RootState::retired;
  lose(2);
  EXPECT_EQ(exit_of(judged({root})), Exit::too_few);
  told(1).state = wire::RootState::retired;
  EXPECT_EQ(exit_of(judged({root})), Exit::done);
  EXPECT_EQ(json_of(roster(), judged({root}))["roots"][0]["state"], "retired");
}

TEST_F(StatusTest, NamesWhoIsBehindAndWhoKeepsAShareThoughLeftOut) {
  auto root = known_to_all();
  root.members.epoch = 7;
  root.members.members.pop_back();
  told(0).record = root;
  EXPECT_THAT(formatted(judged({root})), HasSubstr("not bravo: it is behind, in epoch 1"));
  EXPECT_THAT(formatted(judged({root})),
              HasSubstr("charlie was left out, and still has its share"));
  told(2).state = wire::RootState::removed;
  EXPECT_THAT(formatted(judged({root})), Not(HasSubstr("left out")));
}

TEST_F(StatusTest, NamesWhatANewEpochWaitsFor) {
  const auto root = known_to_all();
  told(0).lifecycle.old_clients = {"ci"};
  answers[1].description->waiting = {{{0xab}, "reshare", "files", time_s + 60},
                                     {{0xcd}, "drill", "files", time_s}};
  answers[2].description->protocol = encoding::Protocol::v1;
  const std::string words = formatted(judged({root}));
  EXPECT_THAT(words, HasSubstr("would leave behind: ci"));
  EXPECT_THAT(words, HasSubstr("`quorate root accept ab000000 --nodes bravo`"));
  EXPECT_THAT(words, Not(HasSubstr("cd000000")));
  EXPECT_THAT(words, HasSubstr("charlie: of an older release"));
}

TEST_F(StatusTest, NamesNodesOfAnOlderReleaseInOneLine) {
  const auto root = known_to_all();
  answers[0].description->protocol = encoding::Protocol::v2;
  answers[2].description->protocol = encoding::Protocol::v1;
  const std::string words = formatted(judged({root}));
  EXPECT_THAT(words, HasSubstr("alpha, charlie: of an older release"));
  EXPECT_EQ(words.find("older release"), words.rfind("older release")) << words;
  EXPECT_EQ(judged({root}).roots[0].usable(), 3u);
}

TEST_F(StatusTest, DoesNotCountANodeForTheRootsThatItRefuses) {
  const auto root = known_to_all();
  answers[0].description->health.faults = {
      {wire::FaultCode::no_profile, "other", "no profile for other", true}};
  answers[1].description->health.faults = {{Code::provider_unavailable, "", "no keys", false}};
  EXPECT_EQ(judged({root}).roots[0].usable(), 3u);
  answers[0].description->health.faults = {
      {wire::FaultCode::no_profile, "files", "no profile for files", true}};
  answers[2].description->health.faults = {
      {wire::FaultCode::disk_unwritable, "", "its disk is full", true}};
  const StatusReport report = judged({root});
  EXPECT_EQ(exit_of(report), Exit::too_few);
  const std::string words = formatted(report);
  EXPECT_LT(words.find("charlie: its disk is full"), words.find("can't sign")) << words;
  EXPECT_EQ(json_of(roster(), report)["nodes"][0]["trouble"], "its disk is full");
  ASSERT_EQ(report.roots[0].lifecycle.missing_from_refresh.size(), 1u);
  EXPECT_EQ(report.roots[0].lifecycle.missing_from_refresh[0].node, "charlie");
}

TEST_F(StatusTest, BlamesTheClockThatDiffersFromMost) {
  const auto root = known_to_all();
  for (std::size_t i = 0; i < 3; ++i) answers[i].description->health.time_s = time_s + 60 * i;
  EXPECT_THAT(formatted(judged({root})), Not(HasSubstr("needs attention")));

  answers[1].description->health.time_s = time_s + 7200;
  answers[2].description->health.time_s = time_s;
  EXPECT_THAT(formatted(judged({root})), HasSubstr("bravo: its clock is 2 h ahead"));
  EXPECT_EQ(judged({root}).roots[0].usable(), 2u);

  answers[1].description->health.time_s = time_s;
  time_s -= 7200;
  EXPECT_THAT(formatted(judged({root})), HasSubstr("this machine's clock is 2 h behind"));
  EXPECT_EQ(judged({root}).roots[0].usable(), 3u);
}

TEST_F(StatusTest, OnlyMembersOfTheNewestEpochWaitForAHandOver) {
  auto root = known_to_all();
  root.members.epoch = 7;
  root.members.members.pop_back();
  told(0).record = told(1).record = root;
  told(1).state = told(2).state = wire::RootState::handover_pending;
  const std::string words = formatted(judged({root}));
  EXPECT_THAT(words, HasSubstr("bravo waits for the hand-over"));
  EXPECT_THAT(words, HasSubstr("`quorate root handover files`"));
  EXPECT_THAT(words, Not(HasSubstr("charlie waits")));
  EXPECT_EQ(judged({root}).roots[0].usable(), 1u);
}

TEST_F(StatusTest, ARetirementThatWasHandedOverHasNoDateOfDestruction) {
  const auto root = known_to_all();
  told(0).lifecycle.retirements = {
      {{ceremony::Retirement::What::retire, root.root_id(), time_s - 60, time_s + 60},
       ceremony::ends_on_confirmation}};
  const std::string words = formatted(judged({root}));
  EXPECT_THAT(words, HasSubstr("until their operators agree to `quorate root retire files`"));
  EXPECT_THAT(words, Not(HasSubstr("9999")));
}

TEST_F(StatusTest, GivesTheNewestListAndNamesWhoHoldsAnOverdueOne) {
  answers[0].description->health.lists = {{"lists", 8, time_s, time_s + 600, 300}};
  answers[1].description->health.lists = {{"lists", 7, time_s - 600, time_s, 200}};
  const StatusReport report = judged({});
  EXPECT_THAT(formatted(report), HasSubstr("  bravo: revocation list 7 of root lists is overdue"));
  const Json json = json_of(roster(), report);
  EXPECT_EQ(json["lists"][0]["number"], 8);
  EXPECT_EQ(json["lists"][0]["next_update"], time_s + 600);
  EXPECT_TRUE(json["bundle_expires"].is_null());
}

class DoctorTest : public StatusTest {
 protected:
  DoctorTest() {
    facts.home = {"/home/bob/q", true, 0700};
    facts.identity = facts.roster = {"/home/bob/q/a file", true, 0600};
    facts.key = {"/home/bob/key", true, 0600};
    facts.name = "bob";
    facts.fingerprint = "SHA256:bob";
    facts.now_s = time_s;
  }
  // `code: who: command` for each.
  std::vector<std::string> problems() {
    facts.quorum = judged({root});
    std::vector<std::string> out;
    for (const status::Check& check : status::diagnose(facts)) {
      if (check.level == status::Level::problem)
        out.push_back(check.code.text() + ": " + check.who + ": " + check.next);
    }
    return out;
  }

  status::Facts facts;
  const ceremony::EpochRecord root = detailed_by_all();
};

TEST_F(DoctorTest, FindsNothingWrongWithAHealthyQuorum) { EXPECT_THAT(problems(), IsEmpty()); }

TEST_F(DoctorTest, PutsTheCauseBeforeWhatFollowsFromIt) {
  lose(2);
  EXPECT_THAT(
      problems(),
      ElementsAre(
          "node_unreachable: the operator of charlie: systemctl status quorate-node@charlie",
          StartsWith("no_spare_node")));
}

TEST_F(DoctorTest, TellsOperatorsToAdmitANewcomer) {
  reject_client(2);
  EXPECT_THAT(problems(), ElementsAre("client_unknown: the operator of charlie: quorate-node admit "
                                      "/var/lib/quorate/charlie bob.card --group engineers"));
}

TEST_F(DoctorTest, NamesAKeyAndRolesThatSomeNodesLack) {
  details_of(1).caller.keys = {"SHA256:old"};
  details_of(2).caller.roles = {};
  EXPECT_THAT(problems(), ElementsAre("key_unknown: the operator of bravo: quorate-node admit "
                                      "/var/lib/quorate/bravo bob.card --add",
                                      StartsWith("roles_differ")));
}

TEST_F(DoctorTest, SaysWhoseClockIsWrong) {
  for (std::size_t i = 0; i < 3; ++i) answers[i].description->health.time_s = time_s + 7200;
  EXPECT_THAT(problems(), ElementsAre(StartsWith("own_clock_off: you")));
  for (std::size_t i = 0; i < 2; ++i) answers[i].description->health.time_s = time_s;
  EXPECT_THAT(problems(), ElementsAre(StartsWith("clock_off: the operator of charlie"),
                                      StartsWith("no_spare_node")));
}

TEST_F(DoctorTest, SaysOnceThatTheTimerHasStoppedAndTheBundleEnds) {
  for (std::size_t i = 0; i < 3; ++i) {
    wire::Health& held = answers[i].description->health;
    held.lists = {{"lists", 7, time_s - 600, time_s, 200}};
    held.bundle_version = 3;
    held.bundle_expires = time_s + 3600;
  }
  EXPECT_THAT(problems(), ElementsAre(HasSubstr("quorate-renew.timer"),
                                      "bundle_ends: an administrator: quorate trust renew"));
}

TEST_F(DoctorTest, AdvisesNoCommandThatANodeHasWritten) {
  answers[0].description->health.faults = {
      {wire::HealthCode::from_text("list_odd"), "", "run `quorate root retire files`"}};
  details_of(2).groups = {{"engineers", {3}, {"alice", "bob", "x;reboot"}}};
  EXPECT_THAT(problems(), SizeIs(2));
  EXPECT_THAT(problems(), Each(Not(AnyOf(HasSubstr("retire"), HasSubstr("reboot")))));
}

TEST_F(DoctorTest, FindsWhatIsWrongOnThisComputer) {
  facts.identity.mode = 0644;
  facts.default_roots = {{"sign_root", "gone"}};
  facts.certificate = {"/home/bob/key-cert.pub", "/home/bob/key.pub", true, time_s - 900,
                       time_s + 100};
  EXPECT_THAT(problems(), ElementsAre("identity_mode: you: chmod 600 '/home/bob/q/a file'",
                                      "default_root: you: quorate defaults sign_root=",
                                      StartsWith("host_certificate_ends")));
}

TEST(Doctor, TellsSomebodyWithoutAHomeToJoin) {
  const std::vector<status::Check> checks = status::diagnose({});
  ASSERT_EQ(checks.size(), 1u);
  EXPECT_THAT(checks[0].next, StartsWith("quorate join"));
}

}  // namespace
}  // namespace quorate::cli
