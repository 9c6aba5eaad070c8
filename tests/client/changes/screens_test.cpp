// What approvers are shown, also of proposals that no command of ours would write.

#include <gmock/gmock.h>

#include "client/changes/change_screen.h"
#include "tests/support/changes.h"

namespace quorate::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string screen_of(const changes::Entry& before, const changes::Entry& after) {
  changes::ChangeSet set(changes::RootId{});
  set.add(signed_change(numbered_person(0), set.heads().next({before})));
  return format_change(set.heads().next({after}), set.heads(), 2);
}

TEST(ChangeScreen, ShowsTheGroupsThatANewKeyInherits) {
  changes::Entry emptied = dismissal("carol");
  emptied.attributes.insert({changes::Field::group, "operators"});
  EXPECT_THAT(screen_of(emptied, admission("carol", numbered_person(1), {"operators", "users"})),
              HasSubstr("operators"));
}

TEST(ChangeScreen, ShowsEveryKeyThatNoCheckCodeCovers) {
  const ssh::PublicKey extra = ssh_key(numbered_person(2));
  changes::Entry entry = admission("bob", numbered_person(1));
  entry.attributes.insert({changes::Field::kind, "person"});
  EXPECT_THAT(screen_of(dismissal("eve"), entry), HasSubstr("check code"));
  entry.attributes.insert(changes::key_attribute(extra));
  EXPECT_THAT(screen_of(dismissal("eve"), entry),
              AllOf(HasSubstr(extra.fingerprint()), Not(HasSubstr("check code"))));
}

TEST(ChangeScreen, RemindsOfADismissedOperatorsTimer) {
  EXPECT_THAT(screen_of(admission("oona", numbered_person(1), {"operators"}), dismissal("oona")),
              HasSubstr("timer"));
}

TEST(ChangeScreen, ShowsALineThatMovesToAnotherProfile) {
  const std::string a = "[[profile]]\nname = 'a'\n", b = "[[profile]]\nname = 'b'\n",
                    rule = "approval = [{ count = 1 }]\n";
  EXPECT_THAT(screen_of(shared_policy(a + rule + b), shared_policy(a + b + rule)),
              AllOf(HasSubstr("- approval"), HasSubstr("+ approval")));
}

TEST(ChangeScreen, NamesANewOperator) {
  EXPECT_THAT(
      screen_of(dismissal("eve"), admission("timer-delta", numbered_person(1), {"operators"})),
      HasSubstr("timer-delta becomes an OPERATOR"));
}

TEST(ChangeScreen, WarnsWhereFewerThanTheThresholdCanRevoke) {
  const auto policy = [](const std::string& requesters, const std::string& approval) {
    return "[[profile]]\nname = 'r'\nstatement = 'revocation'\nrequester = { groups = [" +
           requesters + "] }\napproval = [" + approval + "]\n";
  };
  const std::string another = "{ count = 1, groups = ['operators'] }";
  const std::string usual = policy("'operators'", another);
  for (const std::string& weak :
       {policy("'operators'", ""), policy("'operators', 'timers'", another),
        policy("'operators'", "{ count = 1, groups = ['servers'] }")}) {
    EXPECT_THAT(screen_of(shared_policy(usual), shared_policy(weak)),
                HasSubstr("one person alone"));
    EXPECT_THAT(screen_of(shared_policy(weak), shared_policy(usual)), Not(HasSubstr("WARNING")));
  }
  EXPECT_THAT(changes::weak_revocation_profiles(usual, 3),
              ::testing::ElementsAre(HasSubstr("just 2 people")));
}

TEST(ListScreen, HidesOnlyWhatIsListedAlreadyAndHasNotEnded) {
  const auto entry = [](const char* name, std::uint64_t until) {
    return statement::RevocationEntry{statement::RevocationType::person, until, name};
  };
  statement::RevocationContents list{};
  list.issued = 100;
  list.entries = {entry("same", 200), entry("longer", 201), entry("new", 200), entry("zero", 0),
                  entry("ended", 100)};
  const std::vector current = {entry("same", 200), entry("longer", 200), entry("ended", 100)};
  std::vector<std::string> shown;
  for (const auto& one : changes::added_entries(list, current)) shown.push_back(one.value);
  EXPECT_THAT(shown, ::testing::ElementsAre("longer", "new", "zero", "ended"));
}

}  // namespace
}  // namespace quorate::testing
