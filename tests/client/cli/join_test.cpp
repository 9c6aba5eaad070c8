// quorate join, defaults and roster. None of these homes has a root, so no node is asked.

#include <gmock/gmock.h>

#include "client/home/defaults.h"
#include "client/home/roster_updates.h"
#include "tests/client/cli/command_line.h"
#include "tests/client/home/five_nodes.h"

namespace quorate::cli {
namespace {

class MakingAHome : public ::testing::Test, protected home::FiveNodes {
 protected:
  Ended in_home(std::vector<std::string> words) const {
    words.insert(words.end(), {"--home", own.folder().string()});
    std::vector<const char*> pointers;
    pointers.reserve(words.size());
    for (const std::string& word : words) pointers.push_back(word.c_str());
    return quorate(pointers);
  }
  std::string card_text(Who who) const {
    return wire::format_card(card_of(who).signed_card).value();
  }
  std::string card_file(Who who) const { return scratch.write("node.card", card_text(who)); }
  std::string roster_file() const { return scratch.write("given.toml", home::format(written)); }
  home::Roster stored() const { return home::load_roster(own.roster()).value(); }

  testing::TemporaryFolder scratch;
  home::Home own{scratch / "home"};
};

TEST_F(MakingAHome, JoiningMakesAllOfItAndPrintsTheSameCardAgain) {
  const Ended joined = in_home({"join", "wiki", "--server", "--roster", roster_file()});
  ASSERT_EQ(joined.exit, 0) << joined.complaints;
  const wire::PersonCard printed = wire::parse_person_card(joined.out).value();
  EXPECT_EQ(printed.kind, wire::CardKind::server);
  EXPECT_THAT(joined.complaints, ::testing::HasSubstr(wire::check_code(printed)));
  EXPECT_EQ(stored(), written);
  EXPECT_EQ(home::load_defaults(own).value().key, own.folder() / "requester");
  EXPECT_EQ(in_home({"join"}).out, joined.out);
  EXPECT_EQ(in_home({"join", "another", "--server"}).exit, 2);
}

TEST_F(MakingAHome, AnAdministratorsKeyAlsoSignsProposals) {
  const std::filesystem::path file = scratch / "alice";
  // It is made first, and as a server's, so that nobody is asked for a passphrase.
  ASSERT_EQ(in_home({"join", "alice", "--server", "--key", file}).exit, 0);
  EXPECT_FALSE(own.administrator_key({}).has_value());
  EXPECT_TRUE(
      wire::parse_person_card(in_home({"join", "--admin"}).out).value().requests_admin_role);
  EXPECT_EQ(own.administrator_key({}).value(), file);
}

TEST_F(MakingAHome, AnAdministratorsKeyThatIsSetApartStays) {
  ASSERT_EQ(in_home({"join", "alice", "--server"}).exit, 0);
  const std::filesystem::path apart = own.folder() / "admin";
  std::filesystem::copy_file(own.folder() / "requester", apart);
  EXPECT_THAT(in_home({"join", "--admin"}).complaints, ::testing::HasSubstr("admin_key="));
  EXPECT_EQ(own.administrator_key({}).value(), apart);
}

TEST_F(MakingAHome, ACardIsNotWrittenOverAnotherFile) {
  const std::filesystem::path file = scratch.write("precious", "a key");
  EXPECT_EQ(in_home({"join", "wiki", "--server", "-o", file}).exit, 2);
  EXPECT_EQ(home::read_file(file, 100).value(), "a key");
}

TEST_F(MakingAHome, DefaultsAreCheckedBeforeTheyAreStored) {
  EXPECT_EQ(in_home({"defaults", "ssh_user_validity=soon"}).exit, 2);
  EXPECT_EQ(in_home({"defaults", "key=" + (scratch / "absent").string()}).exit, 2);
  EXPECT_EQ(in_home({"defaults", "principals"}).exit, 2);
  EXPECT_EQ(in_home({"defaults", "principals=bob,deploy"}).exit, 0);
  EXPECT_EQ(home::load_defaults(own).value(), (home::Defaults{.principals = {"bob", "deploy"}}));
}

TEST_F(MakingAHome, CardsInOneFileMakeARoster) {
  const auto file = scratch.write("all", card_text(alpha) + card_text(bravo) + card_text(charlie));
  const Ended added = in_home({"roster", "add", file});
  ASSERT_EQ(added.exit, 0) << added.complaints;
  EXPECT_EQ(in_home({"roster", "show"}).out, home::format(written));
}

TEST_F(MakingAHome, AnEditedCardAndAnotherQuorumsAreRefused) {
  ASSERT_EQ(in_home({"roster", "add", roster_file()}).exit, 0);
  std::string edited = card_text(delta);
  edited.replace(edited.find("7201"), 4, "7202");
  EXPECT_EQ(in_home({"roster", "add", scratch.write("edited", edited)}).exit, 2);
  cards[delta].quorum = "other";
  EXPECT_EQ(in_home({"roster", "add", card_file(delta)}).exit, 2);
  EXPECT_EQ(stored(), written);
}

TEST_F(MakingAHome, ANodeMovesFreelyButTakesAnothersNameOnlyWithReplace) {
  ASSERT_EQ(in_home({"roster", "add", roster_file()}).exit, 0);
  cards[bravo].address.port = 7300;
  EXPECT_EQ(in_home({"roster", "add", card_file(bravo)}).exit, 0);
  EXPECT_EQ(stored().find("bravo")->address.port, 7300);
  cards[delta].name = "charlie";
  EXPECT_EQ(in_home({"roster", "add", card_file(delta)}).exit, 2);
  EXPECT_EQ(stored().find("charlie")->identity, key(charlie));
  EXPECT_EQ(in_home({"roster", "add", card_file(delta), "--replace"}).exit, 0);
  EXPECT_EQ(stored().find("charlie")->identity, key(delta));
}

TEST_F(MakingAHome, RemovingOldNodesLeavesNoSingleNodeAMajority) {
  ASSERT_EQ(in_home({"roster", "add", roster_file()}).exit, 0);
  EXPECT_EQ(in_home({"roster", "remove", "alpha", "bravo", "charlie"}).exit, 2);
  home::Learned learned{"demo", {}, {key(alpha)}, {key(delta), key(echo)}};
  for (const Who who : {delta, echo})
    learned.entries.push_back({home::node_of(cards[who]), now, true});
  ASSERT_TRUE(home::save_learned(own, learned).has_value());
  ASSERT_EQ(in_home({"roster", "remove", "bravo", "charlie"}).exit, 0);
  EXPECT_EQ(stored().nodes.size(), 3U);
  EXPECT_FALSE(home::load_roster(own).value().is_majority({key(alpha)}));
}

TEST_F(MakingAHome, ACardReplacesAtMostOneNode) {
  ASSERT_EQ(in_home({"roster", "add", roster_file()}).exit, 0);
  cards[delta].name = cards[charlie].name = "alpha";
  cards[delta].address = cards[bravo].address;
  EXPECT_THAT(in_home({"roster", "add", card_file(delta), "--replace"}).complaints,
              ::testing::HasSubstr("the name of alpha and the address of bravo"));
  EXPECT_EQ(in_home({"roster", "add", card_file(charlie), "--replace"}).exit, 2);
  EXPECT_EQ(stored(), written);
}

TEST_F(MakingAHome, OneOperatorsFileBringsOneNode) {
  const auto two = scratch.write("delta.card", card_text(delta) + card_text(echo));
  EXPECT_EQ(in_home({"roster", "add", card_file(alpha), two}).exit, 2);
  EXPECT_EQ(in_home({"roster", "add", scratch.write("a.card", home::format(written))}).exit, 2);
  ASSERT_EQ(in_home({"roster", "add", roster_file()}).exit, 0);
  EXPECT_EQ(in_home({"roster", "add", two}).exit, 2);
  EXPECT_EQ(stored(), written);
}

TEST_F(MakingAHome, ANewcomersFileMovesNoOtherNode) {
  ASSERT_EQ(in_home({"roster", "add", roster_file()}).exit, 0);
  home::Roster sent = written;
  sent.nodes.front().address.port = 7300;
  sent.nodes.push_back(home::node_of(cards[delta]));
  const std::string text = home::format(sent);
  for (const auto& file : {scratch.write("delta.card", text.substr(text.find("\n[[node]]"))),
                           scratch.write("delta.txt", text)})
    EXPECT_THAT(in_home({"roster", "add", file}).complaints,
                ::testing::HasSubstr("several nodes: alpha"));
  EXPECT_EQ(stored(), written);
}

TEST_F(MakingAHome, ARosterBringsSeveralNodesOnlyWithWhole) {
  ASSERT_EQ(in_home({"roster", "add", roster_file()}).exit, 0);
  for (const Who who : {delta, echo}) written.nodes.push_back(home::node_of(cards[who]));
  EXPECT_EQ(in_home({"roster", "add", roster_file()}).exit, 2);
  EXPECT_EQ(in_home({"roster", "add", "--whole", roster_file()}).exit, 0);
  EXPECT_EQ(stored(), written);
}

TEST_F(MakingAHome, ALearnedNodeKeepsNoOtherOutByClaimingItsAddress) {
  ASSERT_EQ(in_home({"roster", "add", roster_file()}).exit, 0);
  cards[delta].address = cards[echo].address;
  home::Learned learned{"demo", {}, {key(alpha)}, {key(delta), key(echo)}};
  for (const Who who : {delta, echo})
    learned.entries.push_back({home::node_of(cards[who]), now, true});
  ASSERT_TRUE(home::save_learned(own, learned).has_value());
  EXPECT_EQ(in_home({"roster", "remove", "alpha", "bravo", "charlie"}).exit, 2);
  EXPECT_EQ(stored(), written);
  EXPECT_EQ(in_home({"roster", "show"}).exit, 2);
  EXPECT_EQ(in_home({"roster", "remove", "delta"}).exit, 0);
  EXPECT_NE(stored().find("echo"), nullptr);
}

}  // namespace
}  // namespace quorate::cli
