// The order of a revocation's steps, and when it is complete: with nodes that only hold lists.

#include "client/revocation/revoking.h"

#include <gmock/gmock.h>

#include "client/ceremony/handover.h"
#include "proto/wire/quorate.pb.h"
#include "tests/support/dealer.h"
#include "tests/support/signed_trust.h"

namespace quorate::revocation {
namespace {

using testing::trust_day;
using Shortfall = Outcome::Shortfall;

class ListShelves final : public home::Nodes {
 public:
  struct Shelf {
    home::Node node;
    bool only_says_that_it_takes = false;
    std::uint64_t number = 0;
    std::vector<wire::v1::Publish> newest = {};
  };
  std::vector<Shelf> shelves;

  std::vector<home::Node> all() const override {
    std::vector<home::Node> out;
    for (const Shelf& shelf : shelves) out.push_back(shelf.node);
    return out;
  }

 private:
  static wire::v1::Answer answer_of(Shelf& shelf, const wire::v1::Ask& message) {
    wire::v1::Answer answer;
    if (message.has_held()) {
      wire::v1::Holding& holding = *answer.mutable_holding();
      if (message.held().number() != 0 || shelf.newest.empty()) return answer;
      holding.set_count(static_cast<std::uint32_t>(shelf.newest.size()));
      *holding.mutable_envelope() = shelf.newest.at(message.held().place());
      return answer;
    }
    const std::uint64_t number =
        statement::parse_revocation(bytes_of(message.publish().payload())).value().number;
    answer.mutable_published()->set_number(std::max(number, shelf.number));
    if (shelf.only_says_that_it_takes || number < shelf.number) return answer;
    if (std::exchange(shelf.number, number) < number) shelf.newest.clear();
    shelf.newest.push_back(message.publish());
    return answer;
  }
  Answers carry(std::span<const home::Node> asked, const wire::v1::Ask& message) override {
    Answers answers;
    for (const home::Node& node : asked) {
      for (Shelf& shelf : shelves) {
        if (shelf.node.name == node.name) answers.emplace_back(answer_of(shelf, message));
      }
    }
    return answers;
  }
};

class EmptyHome final : public ListHome {
 public:
  std::uint64_t time_s = testing::people_list(1)["issued"].get<std::uint64_t>();

  std::uint64_t now_s() const override { return time_s; }
  void warn(const std::string& /*line*/) const override {}
  Result<std::vector<attestation::Envelope>> stored_lists() const override {
    return std::vector<attestation::Envelope>();
  }
  std::optional<Bytes> stored_batch(const Hash& /*hash*/) const override { return std::nullopt; }
  Status store_batch(const Hash& /*hash*/, ByteView /*batch*/) override { return Done{}; }
  Status store_list(const SignedList& /*list*/) override { return Done{}; }
};

// Three nodes have the root `files`, 2 of 3, and hold list 1, which is valid for a day.
class RevokingSteps : public ::testing::Test {
 protected:
  RevokingSteps() {
    const dkg::Commitments keys = testing::deal(3, 3, entropy_).commitments;
    for (std::uint16_t i = 0; i < 3; ++i) {
      nodes_.shelves.push_back({{"node-" + std::to_string(i), keys[i]}});
      record_.members.members.push_back({testing::identifier(i + 1u), keys[i]});
    }
    snapshot_.roots = {record_};
    for (const home::Node& node : nodes_.all())
      snapshot_.nodes.push_back(
          {node, std::nullopt, true, true, {{record_, wire::RootState::active, {}}}});
    (void)nodes_.publish(nodes_.all(), testing::signed_list(testing::people_list(1)));
    callbacks_.take_snapshot = [this]() -> Result<home::QuorumSnapshot> { return snapshot_; };
    callbacks_.sign_list = [](const NextList& next) -> Result<attestation::Envelope> {
      return testing::signed_list(nlohmann::json::parse(text_of(next.payload)));
    };
  }

  statement::RevocationEntry entry_for(const std::string& who) const {
    return {statement::RevocationType::person, home_.time_s + trust_day, who};
  }
  Outcome run(Goal goal) {
    const ed25519::Point key = testing::numbered_key(testing::revocation_key).public_key();
    statement::ListRoots roots;
    roots.emplace(key.bytes(), ssh::PublicKey::of(key));
    ListExchange exchange(nodes_, home_, roots);
    EXPECT_TRUE(exchange.gather());
    goal.root_id = key.bytes();
    return revocation::revoke(nodes_, home_, exchange, callbacks_, goal);
  }
  Outcome revoke_bob() { return run({{}, {entry_for("bob")}}); }
  // On the one newest list of the first node.
  std::vector<std::string> listed() const {
    const std::vector<wire::v1::Publish>& newest = nodes_.shelves[0].newest;
    EXPECT_EQ(newest.size(), 1U);
    const auto list = statement::parse_revocation(bytes_of(newest.at(0).payload())).value();
    std::vector<std::string> values;
    for (const statement::RevocationEntry& one : list.entries) values.push_back(one.value);
    return values;
  }

  testing::SeededEntropy entropy_{1};
  ceremony::EpochRecord record_{
      "files", "file", {1, 2, {}}, testing::deal(2, 3, entropy_).commitments, {}};
  ListShelves nodes_;
  EmptyHome home_;
  home::QuorumSnapshot snapshot_;
  RevocationCallbacks callbacks_;
};

TEST_F(RevokingSteps, AllEntriesAreOnAListHoweverManyThatTakes) {
  Goal goal{};
  for (int i = 0; i < 1500; ++i) goal.entries.push_back(entry_for("person-" + std::to_string(i)));
  const Outcome outcome = run(goal);
  EXPECT_EQ(outcome.lists_signed, 2U);
  EXPECT_EQ(outcome.entered.size(), 1500U);
  EXPECT_EQ(listed().size(), 1500U);
  EXPECT_EQ(outcome.shortfall(), Shortfall::none);
}

TEST_F(RevokingSteps, ARenewalSignsAListOnlyAfterHalfItsTime) {
  const Goal renewal{{}, {}, Goal::Signing::when_due};
  home_.time_s += trust_day / 2 - 1;
  EXPECT_EQ(run(renewal).lists_signed, 0U);
  ++home_.time_s;
  EXPECT_EQ(run(renewal).lists_signed, 1U);
}

TEST_F(RevokingSteps, AListThatAnotherKeeperGotMeanwhileIsMerged) {
  bool has_raced = false;
  callbacks_.sign_list = [&, sign = callbacks_.sign_list](const NextList& next) {
    if (!std::exchange(has_raced, true))
      (void)nodes_.publish(nodes_.all(), testing::signed_list(testing::people_list(2, {"alice"})));
    return sign(next);
  };
  EXPECT_EQ(revoke_bob().shortfall(), Shortfall::none);
  EXPECT_THAT(listed(), ::testing::ElementsAre("alice", "bob"));
}

TEST_F(RevokingSteps, OnlyAMemberThatShowsTheListInTheRightEpochCounts) {
  EXPECT_EQ(revoke_bob().holders.at(0).survives(), 1U);
  nodes_.shelves[2].only_says_that_it_takes = true;
  const Outcome without_one = revoke_bob();
  EXPECT_EQ(without_one.shortfall(), Shortfall::none);
  EXPECT_EQ(without_one.holders.at(0).survives(), 0U);

  home::RootAtNode& root = snapshot_.nodes[1].roots[0];
  root.state = wire::RootState::handover_pending;
  EXPECT_EQ(revoke_bob().shortfall(), Shortfall::too_few_holders);
  root.state = wire::RootState::active;
  ++root.record.members.epoch;
  EXPECT_EQ(revoke_bob().shortfall(), Shortfall::too_few_holders);
}

TEST_F(RevokingSteps, LedgersAreReadOnceTheListIsHeldAndAGapIsReportedAtTheEnd) {
  callbacks_.find_certificates = [&](const Counted& counted) -> Result<Found> {
    EXPECT_THAT(listed(), ::testing::ElementsAre("bob"));
    EXPECT_EQ(counted.at(record_.root_id()).size(), 3U);
    return Found{{entry_for("his certificate")}, {Gap{"files", 1}}};
  };
  EXPECT_EQ(revoke_bob().shortfall(), Shortfall::too_few_ledgers);
  EXPECT_THAT(listed(), ::testing::ElementsAre("bob", "his certificate"));
}

TEST_F(RevokingSteps, ARootThatIsNotPinnedIsNamedIfItMaySign) {
  statement::TrustRoot named;
  named.name = "files";
  named.key = record_.public_key();
  named.threshold = 2;
  for (const home::Node& node : nodes_.all()) named.members.push_back(node.identity);
  const std::set<ed25519::Point> roster(named.members.begin(), named.members.end());
  EXPECT_TRUE(unpinned_roots(snapshot_, roster, {named}).empty());

  snapshot_.roots.clear();
  EXPECT_TRUE(unpinned_roots(snapshot_, roster, {}).at(0).is_certain);
  snapshot_.nodes[1].roots.clear();
  snapshot_.nodes[2].roots.clear();
  EXPECT_FALSE(unpinned_roots(snapshot_, roster, {}).at(0).is_certain) << "one node's word";
  for (home::NodeSnapshot& said : snapshot_.nodes) said.roots.clear();
  snapshot_.nodes[0].problem = Error{Code::unreachable, "down"};
  EXPECT_TRUE(unpinned_roots(snapshot_, roster, {named}).empty());
  snapshot_.nodes[1].problem = snapshot_.nodes[0].problem;
  EXPECT_TRUE(unpinned_roots(snapshot_, roster, {named}).at(0).is_certain);
  EXPECT_TRUE(unpinned_roots(snapshot_, {}, {named}).empty()) << "it is another quorum's";
}

TEST_F(RevokingSteps, ASilentMemberDoesNotRuleAHandOverOut) {
  snapshot_.nodes[0].has_revocation = snapshot_.nodes[1].has_revocation = false;
  EXPECT_TRUE(ceremony::is_ruled_out(snapshot_, record_));
  snapshot_.nodes[0].problem = Error{Code::unreachable, "down"};
  EXPECT_FALSE(ceremony::is_ruled_out(snapshot_, record_));
}

TEST_F(RevokingSteps, AListWhoseBatchNobodyHasIsStillKnownToBeNewer) {
  const ed25519::Point key = testing::numbered_key(testing::revocation_key).public_key();
  const std::string batch = "X509:BATCH:" + std::string(64, 'a') + ":" + std::string(64, 'b');
  (void)nodes_.publish(nodes_.all(), testing::signed_list(testing::people_list(2, {batch})));
  statement::ListRoots roots;
  roots.emplace(key.bytes(), ssh::PublicKey::of(key));
  ListExchange exchange(nodes_, home_, roots);
  ASSERT_TRUE(exchange.fetch());
  EXPECT_TRUE(exchange.lists().newest(key.bytes()).empty());
  EXPECT_EQ(exchange.highest_number(key.bytes()), 2U);
}

TEST_F(RevokingSteps, ARefusedListEntersNothingAndIsAFailure) {
  callbacks_.sign_list = [](const NextList& /*next*/) -> Result<attestation::Envelope> {
    return fail(Code::requester_not_allowed, "no keeper");
  };
  const Outcome outcome = revoke_bob();
  EXPECT_EQ(outcome.failure.value().code, Code::requester_not_allowed);
  EXPECT_TRUE(outcome.entered.empty());
  EXPECT_EQ(outcome.callback_error, 0U);
}

TEST_F(RevokingSteps, TheFirstOfTwoErrorsWithOneMessageIsReported) {
  bool has_tried_signing = false;
  callbacks_.sign_list = [&](const NextList& /*next*/) -> Result<attestation::Envelope> {
    has_tried_signing = true;
    return fail(Code::requester_not_allowed, "it failed");
  };
  callbacks_.take_snapshot = [&]() -> Result<home::QuorumSnapshot> {
    if (has_tried_signing) return fail(Code::io, "it failed");
    return snapshot_;
  };
  const Outcome outcome = run({{}, {entry_for("bob")}, Goal::Signing::when_needed});
  EXPECT_EQ(outcome.failure.value().code, Code::requester_not_allowed);
  EXPECT_EQ(outcome.callback_error, 0U);
}

}  // namespace
}  // namespace quorate::revocation
