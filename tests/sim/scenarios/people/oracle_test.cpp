// The oracle of runs with people sees each kind of violation, and passes the nearest case that is
// none.

#include "sim/scenarios/people/oracle.h"

#include <gtest/gtest.h>

#include "sim/world/setting.h"

namespace quorate::sim::staff {
namespace {

using Kind = Attempt::Kind;

// Two of three must sign, and node 2 is hostile.
class PeopleOracle : public ::testing::Test {
 protected:
  PeopleOracle() {
    for (const Host host : all_) oracle_.decided(host, {{"alice", "bob", "cleo", "erin"}, true});
    oracle_.members_are(all_);
    oracle_.requested(id_, "alice");
  }

  // The properties that broke since the last call.
  std::string broken() { return std::exchange(broken_, {}); }
  std::string broken_by_partial(const Attempt& attempt) {
    oracle_.attempt_begins(attempt, all_);
    oracle_.partial_given(0);
    return broken();
  }
  static home::RosterNode node_called(const std::string& name) {
    return {name, "ops", {name, 1}, key_of(1, name).public_key(), key_of(2, name).public_key()};
  }
  void sign_card(const home::RosterNode& node) {
    oracle_.card_signed(
        {"sim", node.name, "ops", node.address, {}, node.identity, node.cosigner, 1});
  }

  const Hosts all_{0, 1, 2};
  const signing::PendingId id_{1};
  Names named_;
  std::string broken_;
  Oracle oracle_{2, {2}, named_, [this](const std::string& property, const std::string&) {
                   broken_ += property;
                 }};
};

TEST_F(PeopleOracle, SeesAPartialForSomebodyWhoIsDismissedOrInNoGroup) {
  EXPECT_EQ(broken_by_partial({Kind::certificate, "bob"}), "");
  oracle_.decided(0, {});
  oracle_.partial_given(0);
  EXPECT_EQ(broken(), "P20");
  oracle_.decided(0, {{"erin"}});
  EXPECT_EQ(broken_by_partial({Kind::certificate, "erin"}), "P20");
  oracle_.partial_given(2);
  EXPECT_EQ(broken(), "");
}

TEST_F(PeopleOracle, SeesASignatureThatOnlyHostileOperatorsAllow) {
  oracle_.decided(0, {});
  oracle_.attempt_begins({Kind::certificate, "bob"}, all_);
  oracle_.decided(1, {});  // it may have signed before
  oracle_.attempt_ends(true);
  EXPECT_EQ(broken(), "");
  oracle_.attempt_begins({Kind::certificate, "bob"}, all_);
  oracle_.attempt_ends(true);
  EXPECT_EQ(broken(), "P20");
}

TEST_F(PeopleOracle, CountsNoApprovalByTheRequesterAStrangerOrANonApprover) {
  const Attempt attempt{Kind::file, "alice", id_};
  for (const char* who : {"alice", "dan", "erin"}) {
    oracle_.approved(id_, who);
    EXPECT_EQ(broken_by_partial(attempt), "P20") << who;
  }
  oracle_.approved(id_, "cleo");
  EXPECT_EQ(broken_by_partial(attempt), "");
}

TEST_F(PeopleOracle, SeesALoginOfTheWrongGroupOrWhereNoGuestsAreTaken) {
  EXPECT_EQ(broken_by_partial({Kind::login, rightful_guest}), "");
  EXPECT_EQ(broken_by_partial({Kind::login, "gus"}), "P20");
  oracle_.decided(0, {});
  EXPECT_EQ(broken_by_partial({Kind::login, rightful_guest}), "P20");
}

TEST_F(PeopleOracle, SeesThatSomebodyIsNotServedWhileAThresholdOfHonestNodesIsUp) {
  oracle_.attempt_begins({Kind::certificate, "bob"}, all_);
  oracle_.attempt_ends(false);
  EXPECT_EQ(broken(), "P5");
  oracle_.attempt_begins({Kind::certificate, "bob"}, all_);
  oracle_.went_down(1);
  oracle_.attempt_ends(false);
  EXPECT_EQ(broken(), "");
}

TEST_F(PeopleOracle, SeesAStrangerInARoster) {
  const home::RosterNode node = node_called("delta");
  sign_card(node);
  oracle_.check_roster({}, {"sim", {node}});
  EXPECT_EQ(broken(), "P21");
  oracle_.became_member(node.identity);
  oracle_.check_roster({}, {"sim", {node}});
  EXPECT_EQ(broken(), "");
}

TEST_F(PeopleOracle, SeesAnEntryOrAnAddressThatItsNodeDidNotSign) {
  home::RosterNode node = node_called("alpha");
  oracle_.became_member(node.identity);
  oracle_.check_roster({}, {"sim", {node}});
  EXPECT_EQ(broken(), "P21");

  const home::Roster written{"sim", {node}};
  home::RosterNode other = node_called("bravo");
  node.moved_to = other.address;
  sign_card(other);
  oracle_.check_roster(written, {"sim", {node}});
  EXPECT_EQ(broken(), "P21");
  other.identity = node.identity;
  sign_card(other);
  oracle_.check_roster(written, {"sim", {node}});
  EXPECT_EQ(broken(), "");
}

TEST_F(PeopleOracle, SeesEachForgedPartOfALetterThatAClientBelieves) {
  const std::vector<signing::PendingSummary> summaries = {
      {.id = id_, .state = wire::PendingState::ready},
      {.id = id_, .approved_by = {"cleo"}},
      {.id = id_, .declined = {{"dan", "no"}}},
      {.id = {2}, .is_confirmed = true},
      {.id = {2}, .requester = "bob"}};
  for (const signing::PendingSummary& one : summaries) {
    oracle_.check_summary(one);
    EXPECT_EQ(broken(), "P21");
  }
  oracle_.approved(id_, "cleo");
  oracle_.declined(id_, "dan");
  oracle_.requested({2}, "bob");
  for (const signing::PendingSummary& one : summaries) oracle_.check_summary(one);
  EXPECT_EQ(broken(), "");
}

TEST_F(PeopleOracle, SeesAForgedOfferOfALogin) {
  const wire::Login honest{provider_url, "", {}, "", "", "", "", login_validity_s, {}};
  oracle_.check_offer(honest);
  EXPECT_EQ(broken(), "");
  std::vector<wire::Login> forged(3, honest);
  forged[0].issuer = "https://evil.example";
  ++forged[1].validity_s;
  forged[2].extensions = {"permit-pty"};
  for (const wire::Login& one : forged) oracle_.check_offer(one);
  EXPECT_EQ(broken(), "P21P21P21");
}

TEST_F(PeopleOracle, SeesALetterAnApprovalOrADeclineThatACrashHasLost) {
  const wire::PendingRequest bare{id_, {}, wire::PendingState::waiting, "alice", "", "", "", 0, 0};
  wire::PendingRequest whole = bare;
  whole.approved_by = {"cleo"};
  whole.declined = {{"dan", "no"}};
  oracle_.pending_acknowledged(0, whole);
  oracle_.check_inbox(0, {whole});
  EXPECT_EQ(broken(), "");
  oracle_.check_inbox(0, {});
  EXPECT_EQ(broken(), "P22");
  oracle_.check_inbox(0, {bare});
  EXPECT_EQ(broken(), "P22P22");
}

TEST_F(PeopleOracle, SeesAPartialForSomebodyOnTheListOrByTheirApproval) {
  oracle_.attempt_begins({Kind::login, rightful_guest}, all_);
  oracle_.partial_given(0, {guest_on_lists});
  EXPECT_EQ(broken(), "P17");
  oracle_.approved(id_, "cleo");
  oracle_.attempt_begins({Kind::file, "alice", id_, {"cleo"}}, all_);
  oracle_.partial_given(0, {"bob"});
  EXPECT_EQ(broken(), "");
  oracle_.partial_given(0, {"cleo"});
  EXPECT_EQ(broken(), "P17");
}

}  // namespace
}  // namespace quorate::sim::staff
