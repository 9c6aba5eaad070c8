#include "crypto/base/hex.h"
#include "node/policy/format.h"
#include "tests/node/setup/example.h"

namespace quorate::setup::example {
namespace {

TEST(Init, TheAdminTheTimerAndTheOperatorGetTheirOwnRightsAndNoOthers) {
  const setup::Folder files = alpha();
  EXPECT_EQ(entry_of(files, "alice").groups, (Words{"admins", "engineers"}));
  EXPECT_EQ(entry_of(files, "alice").roles, (Words{"administrator", "auditor", "operator"}));
  EXPECT_EQ(entry_of(files, "timer").groups, Words{"timers"});
  EXPECT_EQ(entry_of(files, "timer").roles, Words{});
  EXPECT_EQ(entry_of(files, "olga").groups, Words{});
  EXPECT_EQ(entry_of(files, "olga").roles, Words{"node-operator"});
}

TEST(Init, WithoutOptionsItWritesTwoFilesThatServeNobody) {
  const setup::Texts expected = {
      {"node.toml", must(config::initial_text(node_called("alpha", "olga")))},
      {"policy.toml", policy::initial_text()}};
  EXPECT_EQ(alpha({}).texts, expected);
}

TEST(Init, ACardUnderTheOperatorsNameDoesNotBecomeTheOperator) {
  InitialSettings beginning = usual();
  beginning.admins = {card_of("olga", 1)};
  EXPECT_TRUE(has(refusal(first_files(node_called("alpha", "olga"), beginning)), "other keys"));
  beginning.operator_key = key(1);
  EXPECT_TRUE(alpha(beginning).config.people.has_role("olga", config::PersonRole::operator_));
}

TEST(Init, OnlyAPageBeyondLoopbackIsPublic) {
  InitialSettings beginning = usual();
  beginning.web = settings::Address{"127.0.0.1", 9201};
  EXPECT_FALSE(alpha(beginning).config.web.value().is_public);
  beginning.web = settings::Address{"0.0.0.0", 9201};
  EXPECT_TRUE(alpha(beginning).config.web.value().is_public);
}

TEST(Admit, ACardGetsNoRoleThatItOnlyAsksFor) {
  wire::PersonCard bob = card_of("bob", 4);
  bob.requests_admin_role = true;
  const Admitted admitted = must(admit(alpha(), {{bob}, {}, {{"engineers"}}}));
  EXPECT_TRUE(has(admitted.cards, wire::check_code(bob)));
  EXPECT_TRUE(has(admitted.cards, "does not get it"));
  const setup::Folder then = changed(alpha(), admitted.changes);
  EXPECT_EQ(entry_of(then, "bob").roles, Words{});
  EXPECT_NE(then.config.find_client(bob.identity), nullptr);
  EXPECT_TRUE(has(format_rights(then, "bob"), "ssh-users"));
  EXPECT_TRUE(must(admit(then, {{bob}, {}, {{"engineers"}}})).changes.empty());
}

TEST(Admit, AServerMayAskForItsOwnName) {
  EXPECT_TRUE(
      has(format_rights(with(alpha(), card_of("web", 4), {"servers"}), "web"), "web.corp.example"));
}

TEST(Admit, ASecondCardUnderAKnownNameTakesAnExplicitChoice) {
  const wire::PersonCard laptop = card_of("alice", 5);
  EXPECT_TRUE(has(refusal(admit(alpha(), {{laptop}})), "SECOND card"));
  wire::PersonCard same_key = card_of("alice", 1);
  same_key.identity = point(5);
  EXPECT_TRUE(has(refusal(admit(alpha(), {{same_key}})), "administrator"));

  EXPECT_EQ(entry_of(with(alpha(), laptop, {}, SecondCard::add), "alice").keys.size(), 2U);
  const setup::Folder replaced = with(alpha(), laptop, {}, SecondCard::replace);
  EXPECT_EQ(entry_of(replaced, "alice").keys, Words{key(5).fingerprint()});
  EXPECT_EQ(entry_of(replaced, "alice").roles, entry_of(alpha(), "alice").roles);
  EXPECT_EQ(replaced.config.find_client(point(1)), nullptr);
}

TEST(Admit, TwoCardsOfOneNameAreNotTakenTogether) {
  EXPECT_TRUE(has(refusal(admit(alpha(), {{card_of("bob", 4), card_of("bob", 5)}})), "two of"));
}

TEST(Admit, AKnownPersonGetsAnotherGroupWithoutACard) {
  const setup::Folder now = with(alpha(), card_of("bob", 4), {"engineers"});
  const Grants grants = must(grants_as_typed(now, {"approvers"}, {"auditor"}));
  const PersonEntry bob =
      entry_of(changed(now, must(admit(now, {{}, {"bob"}, grants})).changes), "bob");
  EXPECT_EQ(bob.groups, (Words{"approvers", "engineers"}));
  EXPECT_EQ(bob.roles, Words{"auditor"});
  EXPECT_TRUE(has(refusal(grants_as_typed(now, {"enginers"}, {})), "did you mean `engineers`"));
  EXPECT_TRUE(has(refusal(grants_as_typed(now, {}, {"root"})), "no role"));
}

TEST(Dismiss, AMistypedNameDoesNotKeepTheOthersIn) {
  const setup::Folder now = with(alpha(), card_of("bob", 4), {"engineers"});
  const Dismissed dismissed = dismiss(now, {{"bbo", "bob"}});
  EXPECT_EQ(dismissed.unknown, Words{"bbo"});
  EXPECT_FALSE(entry_of(changed(now, dismissed.changes), "bob").is_known());
}

TEST(Dismiss, TheLastApproverCanLeave) {
  const setup::Folder now = with(alpha(), card_of("carol", 4), {"approvers"});
  EXPECT_FALSE(entry_of(changed(now, dismiss(now, {{"carol"}}).changes), "carol").is_known());
}

TEST(Dismiss, AKeyTakesTheClientOfItsCardAlong) {
  const setup::Folder now = with(alpha(), card_of("alice", 5), {}, SecondCard::add);
  const setup::Folder then =
      changed(now, dismiss(now, {{"alice"}, {key(1).fingerprint()}}).changes);
  EXPECT_EQ(entry_of(then, "alice").keys, Words{key(5).fingerprint()});
  EXPECT_EQ(then.config.find_client(point(1)), nullptr);
  EXPECT_NE(then.config.find_client(point(5)), nullptr);
  EXPECT_EQ(dismiss(then, {{"alice"}, {key(1).fingerprint()}}).left.size(), 1U);
}

TEST(Dismiss, ARoleThatNodeTomlGivesDoesNotPassForTakenAway) {
  const setup::Folder before = alpha();
  const setup::Folder now = changed(
      before, {{"node.toml", before.texts.at("node.toml") +
                                 "[[client]]\nname = \"desk\"\nperson = \"alice\"\nidentity = \"" +
                                 to_hex(point(8).bytes()) + "\"\nroles = [\"auditor\"]\n"}});
  const Dismissal dismissal{{"alice"}, {}, {}, must(grants_as_typed(now, {}, {"auditor"}))};
  EXPECT_EQ(dismiss(before, dismissal).left, Words{});
  const Words left = dismiss(now, dismissal).left;
  ASSERT_EQ(left.size(), 1U);
  EXPECT_TRUE(has(left.front(), "keeps the role auditor by the client at node.toml:"));
}

TEST(Dismiss, SomebodyWrittenByHandIsNamedByFileAndLine) {
  std::string line = key(6).line("dora");
  std::erase(line, '\n');
  const setup::Folder now = changed(
      alpha(),
      {{"policy.d/old.toml", "\n\n[[person]]\nname = \"dora\"\nkeys = [\"" + line + "\"]\n"}});
  const Dismissed dismissed = dismiss(now, {{"dora"}});
  EXPECT_TRUE(dismissed.changes.empty());
  ASSERT_EQ(dismissed.left.size(), 1U);
  EXPECT_TRUE(has(dismissed.left.front(), "policy.d/old.toml:3"));
  EXPECT_TRUE(has(refusal(admit(now, {{card_of("dora", 7)}})), "policy.d/old.toml:3"));
}

TEST(Admit, ANameThatWouldBeASystemAccountTakesTheOperatorsWord) {
  Admission admission{{card_of("root", 4)}, {}, {{"engineers"}}};
  EXPECT_TRUE(has(refusal(admit(alpha(), admission)), "--system-account"));
  const setup::Folder as_server = with(alpha(), card_of("root", 4), {"servers"});
  EXPECT_TRUE(has(refusal(admit(as_server, {{}, {"root"}, {{"engineers"}}})), "--system-account"));
  admission.allows_system_account = true;
  EXPECT_TRUE(admit(alpha(), admission));
  InitialSettings beginning = usual();
  beginning.admins = {card_of("ubuntu", 1)};
  EXPECT_TRUE(has(refusal(first_files(node_called("alpha", "olga"), beginning)), "system account"));
}

TEST(Admit, OneCommandMovesNoKeyBetweenPeople) {
  const setup::Folder now = with(alpha(), card_of("bob", 4), {});
  const Admission moving{{card_of("alice", 4), card_of("bob", 5)}, {}, {}, SecondCard::replace};
  EXPECT_TRUE(has(refusal(admit(now, moving)), "separate commands"));
}

}  // namespace
}  // namespace quorate::setup::example
