// Nodes that follow a root: what they sign, and how they keep and apply changes. The simulator's
// workload `operators` plays the commands, the hand-overs and hostile operators.

#include "tests/support/changes.h"

#include <gmock/gmock.h>

#include "crypto/base/hex.h"
#include "proto/requester/recorded_people.h"
#include "proto/statement/x509.h"
#include "proto/x509/subject.h"
#include "tests/cores/gather.h"
#include "tests/support/failing_disk.h"
#include "tests/support/policy_text.h"
#include "tests/support/result.h"

namespace quorate::testing {
namespace {

// The fixture's administrator is each node's own operator. `olga` is the operator of some other
// node.
class Following : public ::testing::Test {
 protected:
  using Statement = statement::Statement;

  void SetUp() override {
    for (const auto& one : world_.hosts)
      ASSERT_THAT(one->reload_all(follow_ + one->toml(), one->policy(), world_.now()), IsOk());
    apply({admission("olga", olga_, {"operators"}), admission("bob", bob_, {"users"})});
  }

  Host& host() { return *world_.hosts[0]; }
  static std::string outcome(const node::Answer& answer) {
    return std::holds_alternative<node::Refused>(answer) ? std::string(name(code_of(answer)))
                                                         : "ok";
  }
  Statement statement_of(const ceremony::EpochRecord& root, statement::Kind kind,
                         statement::Body body) {
    Statement asked = world_.file_statement(root);
    asked.not_before = world_.now_s();
    asked.kind = kind;
    asked.body = std::move(body);
    return asked;
  }
  Statement change(const Person& proposer, const changes::Entries& drafts) {
    return statement_of(
        trust_, statement::Kind::change,
        statement::Change{ssh_key(proposer).blob(), changes::encode(signed_.heads().next(drafts))});
  }
  std::string verdict(const ceremony::EpochRecord& root, const Statement& asked,
                      const Person& requester, const Person* approver = nullptr) {
    return outcome(world_.sign_with(0, root, world_.request_for(asked, requester, approver)));
  }
  std::string signs_for(const Person& person) {
    return verdict(files_, world_.file_statement(files_), person);
  }

  node::Publish sign(const changes::Entries& drafts) {
    const Statement asked = change(own_, drafts);
    changes::SignedChange one{std::get<statement::Change>(asked.body).payload, {}};
    std::ranges::copy(std::get<signing::Finished>(gather(world_, trust_, asked, &own_)).signature,
                      one.signature.begin());
    last_id_ = changes::change_id(one.payload);
    signed_.add(signed_.verify({signed_.root(), {one}}).value().at(0));
    return {std::string(changes::pack_type), signed_.packs({last_id_}).at(0), {}};
  }
  void apply(const changes::Entries& drafts) {
    const node::Publish pack = sign(drafts);
    for (std::size_t i = 0; i < world_.hosts.size(); ++i)
      ASSERT_EQ(outcome(world_.call(i, pack)), "ok");
  }
  std::string last_is_in_force(const Person& asker) {
    const changes::Query query{
        .type = changes::Query::Type::in_force, .root = signed_.root(), .id = last_id_};
    return outcome(host().handle(asker.key.public_key(), encode(query), world_.now()).value());
  }
  std::vector<wire::PendingRequest> inbox() {
    return std::get<node::InboxAnswer>(world_.call(0, node::InboxCall{})).pending_requests;
  }
  Status restart() {
    host().crash();
    return host().start(world_.now());
  }

  FailingDisk disk_;
  QuorumFixture world_{2};
  ceremony::EpochRecord trust_ = world_.create_root("trust", "bundle").value();
  ceremony::EpochRecord files_ = world_.create_root("files", "file").value();
  std::string follow_ = "follow = \"" + to_hex(trust_.root_id()) + "\"\n";
  changes::ChangeSet signed_{trust_.root_id()};
  encoding::Hash last_id_{};
  const Person& own_ = world_.administrator;
  Person olga_ = numbered_person(1);
  Person bob_ = numbered_person(2);
  Person stranger_ = numbered_person(3);
};

TEST_F(Following, AChangeNeedsThisNodesOwnOperatorEachTime) {
  const Statement asked = change(olga_, {dismissal("bob")});
  EXPECT_EQ(verdict(trust_, asked, olga_), "approval_missing");
  EXPECT_EQ(verdict(trust_, asked, olga_, &stranger_), "approval_missing");
  EXPECT_EQ(verdict(trust_, asked, own_), "requesters_differ");
  EXPECT_EQ(verdict(trust_, asked, olga_, &own_), "ok");
  EXPECT_EQ(verdict(trust_, asked, olga_), "approval_missing");
  EXPECT_EQ(verdict(trust_, change(bob_, {dismissal("olga")}), bob_, &olga_),
            "requester_not_allowed");
  EXPECT_EQ(verdict(trust_, change(stranger_, {dismissal("olga")}), stranger_), "key_unknown");
}

TEST_F(Following, AChangeDoesNotHideAClockThatIsBehind) {
  const node::Publish pack = sign({dismissal("bob")});
  node::Now behind = world_.now();
  behind.wall_ms -= 3'600'000;
  ASSERT_EQ(outcome(host().handle(olga_.key.public_key(), pack, behind).value()), "ok");
  host().crash();
  const Status started = host().start(behind);
  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().code, Code::clock_behind);
}

TEST_F(Following, ADismissalEndsAStoredApprovalAndSurvivesARestart) {
  const Statement asked = world_.file_statement(files_);
  ASSERT_THAT(restart(), IsOk());
  EXPECT_EQ(verdict(files_, asked, bob_), "ok");
  EXPECT_TRUE(host().core().admission().clients.contains(bob_.key.public_key()));
  apply({dismissal("bob")});
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(verdict(files_, asked, bob_), "key_unknown");
    EXPECT_FALSE(host().core().admission().clients.contains(bob_.key.public_key()));
    ASSERT_THAT(restart(), IsOk());
  }
}

TEST_F(Following, ANodeThatStopsFollowingKeepsTheChangesAndAppliesNone) {
  const std::string toml = host().toml();
  ASSERT_THAT(host().reload_all(toml.substr(follow_.size()), host().policy(), world_.now()),
              IsOk());
  EXPECT_EQ(signs_for(bob_), "key_unknown");
  EXPECT_EQ(verdict(trust_, change(own_, {dismissal("bob")}), own_), "unknown_root");
  ASSERT_THAT(host().reload_all(toml, host().policy(), world_.now()), IsOk());
  EXPECT_EQ(signs_for(bob_), "ok");
}

TEST_F(Following, AHiddenChangeIsNotCalledInForce) {
  EXPECT_EQ(last_is_in_force(olga_), "ok");
  EXPECT_EQ(last_is_in_force(bob_), "requester_not_allowed");
  apply({dismissal("carol")});
  EXPECT_EQ(last_is_in_force(olga_), "field_not_allowed");
  EXPECT_EQ(std::ranges::count(host().core().report_health(world_.now()).faults,
                               wire::FaultCode::changes_not_applied, &wire::HealthFault::code),
            1);
  EXPECT_THAT(host().core().take_alarms(),
              ::testing::Contains(::testing::HasSubstr("keeps its own carol")));
}

TEST_F(Following, ADismissalIsNotInForceWhileNodeTomlHasTheKeyOrTheClient) {
  apply({dismissal("bob")});
  const std::string toml = host().toml();
  for (const std::string& kept :
       {person("b", {bob_.line("")}) + "roles = ['administrator']\n",
        "[[client]]\nname = 'b'\nidentity = '" + to_hex(bob_.key.public_key().bytes()) + "'\n",
        std::string()}) {
    ASSERT_THAT(host().reload_all(toml + kept, host().policy(), world_.now()), IsOk());
    EXPECT_EQ(last_is_in_force(olga_), kept.empty() ? "ok" : "field_not_allowed");
  }
}

TEST_F(Following, ListsStopAnOperatorOnlyByTheNameThatAllNodesProtect) {
  const ceremony::EpochRecord lists = world_.create_root("revocations", "revocation").value();
  const auto revoking = [&](const std::string& name) {
    const auto in_days = [&](std::uint64_t days) {
      return std::to_string(world_.now_s() + days * x509::day_s);
    };
    const std::string text = R"({"entries":[{"type":"person","until":)" + in_days(30) +
                             R"(,"value":")" + name + R"("}],"issued":)" + in_days(0) +
                             R"(,"list":"all","next_update":)" + in_days(7) +
                             R"(,"number":1,"v":1})";
    return statement_of(lists, statement::Kind::revocation,
                        statement::RevocationList{{text.begin(), text.end()}});
  };
  EXPECT_EQ(verdict(lists, revoking("olga"), bob_), "approval_missing");
  const Statement list = revoking("me");
  const Bytes signature = std::get<signing::Finished>(gather(world_, lists, list, &bob_)).signature;
  ASSERT_EQ(
      outcome(world_.call(0, node::Publish{std::string(statement::revocation_type),
                                           std::get<statement::RevocationList>(list.body).payload,
                                           {signature}})),
      "ok");
  ASSERT_THAT(
      host().reload_all(host().toml() + person("me", {olga_.line("")}) + "roles = ['operator']\n",
                        host().policy(), world_.now()),
      IsOk());
  EXPECT_EQ(verdict(trust_, change(olga_, {dismissal("bob")}), olga_), "ok");
}

TEST_F(Following, AfterAFailedCommitTheNodeJudgesAsItWouldAfterARestart) {
  const node::Publish pack = sign({admission("eve", stranger_, {"users"})});
  disk_.fail_syncs();
  EXPECT_NE(outcome(world_.call(0, pack)), "ok");
  EXPECT_NE(last_is_in_force(olga_), "ok");
  disk_.heal();
  const std::pair before(last_is_in_force(olga_), signs_for(stranger_));
  ASSERT_THAT(restart(), IsOk());
  EXPECT_EQ(std::pair(last_is_in_force(olga_), signs_for(stranger_)), before);
  EXPECT_EQ(outcome(world_.call(0, pack)), "ok");
  EXPECT_EQ(signs_for(stranger_), "ok");
}

TEST_F(Following, ANodeThatHasLostADismissalDoesNotStart) {
  apply({dismissal("bob")});
  {
    store::Transaction transaction = host().store().begin().value();
    ASSERT_THAT(host().store().database().run("DELETE FROM fact WHERE name LIKE 'change/%2'"),
                IsOk());
    ASSERT_THAT(transaction.commit(), IsOk());
  }
  EXPECT_THAT(restart(), FailsWith(Code::io));
}

TEST_F(Following, ProposalsLeaveTheInboxWhenTheyArePublishedOrOutdated) {
  verdict(trust_, change(olga_, {dismissal("bob")}), olga_);
  verdict(trust_, change(olga_, {admission("bob", stranger_)}), olga_);
  verdict(trust_, change(olga_, {admission("eve", stranger_)}), olga_);
  ASSERT_EQ(inbox().size(), 3U);
  apply({dismissal("bob")});
  ASSERT_THAT(restart(), IsOk());
  std::multiset<wire::PendingState> states;
  for (const wire::PendingRequest& one : inbox()) states.insert(one.state);
  EXPECT_EQ(states, (std::multiset{wire::PendingState::waiting, wire::PendingState::signed_}));
}

TEST_F(Following, AnInvitationIsClaimedOnceWithItsToken) {
  const Person token = numbered_person(4);
  const Person web = numbered_person(5);
  apply({invitation("web", token, world_.now_s() + 600)});
  EXPECT_EQ(verdict(trust_, change(web, {claim("web", web)}), web, &own_), "key_unknown");
  EXPECT_EQ(verdict(trust_, change(web, {claim("db", web)}), web, &token), "key_unknown");
  EXPECT_EQ(verdict(trust_, change(web, {claim("web", stranger_)}), web, &token),
            "requester_not_allowed");
  EXPECT_EQ(verdict(trust_, change(web, {claim("web", web)}), web, &token), "ok");
  ASSERT_THAT(restart(), IsOk());
  EXPECT_EQ(verdict(trust_, change(stranger_, {claim("web", stranger_)}), stranger_, &token),
            "field_not_allowed");
  EXPECT_EQ(verdict(trust_, change(web, {claim("web", web)}), web, &token), "ok") << "a retry";
  world_.clock_ms += 600'000;
  EXPECT_EQ(verdict(trust_, change(web, {claim("web", web)}), web, &token), "expired");
  const std::uint64_t records = host().records();
  EXPECT_EQ(verdict(trust_, change(web, {claim("web", web)}), web, &token), "expired");
  EXPECT_EQ(host().records(), records);
}

TEST_F(Following, ATokensClientReadsOnlyItsOpenNames) {
  apply({invitation("web", stranger_, world_.now_s() + 3600)});
  const auto calls = [&](const node::Call& call) {
    return outcome(host().handle(stranger_.key.public_key(), call, world_.now()).value());
  };
  const auto reads = [&](const std::string& name) {
    return calls(encode(changes::Query{
        .type = changes::Query::Type::heads, .root = signed_.root(), .names = {name}}));
  };
  EXPECT_EQ(reads("web"), "ok");
  EXPECT_EQ(reads("olga"), "requester_not_allowed");
  EXPECT_EQ(last_is_in_force(stranger_), "requester_not_allowed");
  EXPECT_EQ(calls(node::InboxCall{}), "requester_not_allowed");
  EXPECT_TRUE(host().core().admission().clients.contains(stranger_.key.public_key()));
  apply({dismissal("web")});
  EXPECT_FALSE(host().core().admission().clients.contains(stranger_.key.public_key()));
}

TEST_F(Following, ANameWithATokensKeyAsItsClientDoesNotDisableThatToken) {
  apply({invitation("web", stranger_, world_.now_s() + 3600)});
  apply({admission("squatter", stranger_, {})});
  const changes::Query query{
      .type = changes::Query::Type::heads, .root = signed_.root(), .names = {"web"}};
  EXPECT_EQ(outcome(host().handle(stranger_.key.public_key(), encode(query), world_.now()).value()),
            "ok");
}

TEST_F(Following, ARootsCertificateNeedsThisNodesOwnOperator) {
  x509::CaConstraints terms;
  terms.subject = x509::subject_of({}, "Root");
  terms.validity = {world_.now_s(), world_.now_s() + 100 * x509::day_s};
  terms.scope = {x509::parse_base("corp.example").value()};
  world_.terms = encode(terms);
  const ceremony::EpochRecord tls = world_.create_root("tls", "x509-ca").value();
  ASSERT_THAT(host().reload_all(host().toml() + person("olga", {olga_.line("")}) +
                                    "roles = [\"administrator\"]\n",
                                host().policy(), world_.now()),
              IsOk());
  // The operator has accepted these times with the ceremony, and no others.
  EXPECT_EQ(
      verdict(tls,
              statement_of(tls, statement::Kind::x509_root, x509::RootCertificate{terms.validity}),
              olga_),
      "ok");
  terms.validity.valid_before += x509::day_s;
  const Statement asked =
      statement_of(tls, statement::Kind::x509_root, x509::RootCertificate{terms.validity});
  EXPECT_EQ(verdict(tls, asked, olga_), "approval_missing");
  EXPECT_EQ(verdict(tls, asked, olga_, &own_), "ok");
  EXPECT_EQ(verdict(tls, asked, stranger_, &own_), "key_unknown");
}

TEST_F(Following, TheFollowedRootIsNotRetired) {
  const auto retire = [&](const ceremony::EpochRecord& root) {
    const ceremony::Retirement body{ceremony::Retirement::What::retire, root.root_id(),
                                    world_.now_s() + 1000, world_.now_s() + 4600};
    return outcome(
        world_.call(0, ceremony::call::Retire{encode(body),
                                              {own_.sshsig("quorate-retire", encode(body))},
                                              own_.sshsig("quorate-operator", id(body))}));
  };
  EXPECT_EQ(retire(trust_), "limits");
  EXPECT_EQ(retire(files_), "ok");
}

// `revoke` finds a person's keys there. So many people are recorded in parts.
TEST_F(Following, SharedPeopleAreInTheRecordsOfPeople) {
  changes::Entries many;
  for (std::uint64_t i = 10; i < 200; ++i)
    many.push_back(admission("p" + std::to_string(i), numbered_person(i), {"users"}));
  apply(many);
  apply({dismissal("bob")});
  apply({admission("eve", stranger_, {"users"})});
  const auto in_force = [&] {
    return store::Texts(host().store().database()).people_in_force().value();
  };
  std::set<ledger::Hash> hashes;
  requester::RecordedPeople people;
  for (const store::ErasableText& part : in_force()) {
    people.see(part.salted_hash, part.text);
    hashes.insert(part.salted_hash);
  }
  EXPECT_GT(hashes.size(), 2U);
  EXPECT_TRUE(people.is_complete());
  EXPECT_EQ(people.last_owner(ssh_key(stranger_).fingerprint()), "eve");
  EXPECT_EQ(people.find("bob"), nullptr);
  ASSERT_THAT(restart(), IsOk());
  for (const store::ErasableText& part : in_force())
    EXPECT_TRUE(hashes.contains(part.salted_hash)) << "a start stores nothing";
}

}  // namespace
}  // namespace quorate::testing
