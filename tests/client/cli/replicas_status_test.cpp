// What a client makes of a node with replicas, from the description as it travels.

#include <gmock/gmock.h>

#include "client/cli/format_status.h"
#include "client/rpc/catching_up.h"
#include "client/status/doctor_checks.h"
#include "proto/wire/health.h"
#include "proto/wire/quorate.pb.h"
#include "tests/support/dealer.h"
#include "tests/support/result.h"

namespace quorate::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// alpha and bravo hold a root of 2 of 2, and alpha has two replicas.
class ReplicasInStatus : public ::testing::Test {
 protected:
  static constexpr std::uint64_t now_s = 1'767'225'600;

  ReplicasInStatus() {
    testing::SeededEntropy entropy(1);
    keys_ = testing::deal(5, 5, entropy).commitments;
    root_.commitments().assign(keys_.begin() + 2, keys_.begin() + 4);
    for (std::uint16_t i = 0; i < 2; ++i) {
      roster_.nodes.push_back(
          {i == 0 ? "alpha" : "bravo", "ops", {"127.0.0.1", 1}, keys_[i], keys_[i]});
      root_.members.members.push_back({testing::identifier(i + 1u), keys_[i]});
    }
    health_.replicas = {{"a", wire::ReplicaState::serving, "0.2.0", now_s, true},
                        {"b", wire::ReplicaState::silent, "0.2.0", now_s - 180, false}};
  }

  wire::v1::Description said_by(std::size_t node) const {
    wire::v1::Description message;
    message.set_identity(std::string(text_of(keys_[node].bytes())));
    message.set_custody_state("ready");
    message.set_policies(std::string(32, 'p'));
    if (node == 0) *message.mutable_health() = wire::message_of(health_);
    if (node == 0 && !has_read_database_) return message;
    message.set_checkpoint("a note");
    wire::v1::Root& root = *message.add_roots();
    root.set_record(std::string(text_of(ceremony::encode(root_))));
    root.set_state("active");
    return message;
  }
  void refuse_with(wire::FaultCode code) {
    health_.faults = {{code, "", "the cause and the way out", true}};
    has_read_database_ = false;
  }
  status::StatusReport report() const {
    rpc::UpdatedRoots seen;
    for (std::size_t i = 0; i < 2; ++i) {
      const home::RosterNode& node = roster_.nodes[i];
      seen.answers.push_back({node, rpc::decode_to_show(said_by(i), node)});
    }
    seen.roots.emplace(root_.root, rpc::UpdatedRoot{root_});
    return status::build_report(keys_[4], roster_, seen, now_s, {});
  }

  dkg::Commitments keys_;
  home::Roster roster_{"test", {}};
  ceremony::EpochRecord root_{"files", "file", {1, 2, {}}, {}, {}};
  wire::Health health_;
  bool has_read_database_ = true;
};

TEST_F(ReplicasInStatus, StandUnderTheirNodeAndASilentOneCostsNoSpareNode) {
  EXPECT_THAT(formatted(report()), HasSubstr("\n    replicas: a serving, b silent for 3 min\n"));
  EXPECT_EQ(exit_of(report()), Exit::done);
  const Json nodes = json_of(roster_, report())["nodes"];
  EXPECT_EQ(nodes[0]["replicas"][0]["answered"], true);
  EXPECT_EQ(nodes[0]["replicas"][1]["state"], "silent");
  EXPECT_EQ(nodes[0]["replicas"][1]["heard"], now_s - 180);
  EXPECT_EQ(nodes[1]["replicas"], Json::array());
}

TEST_F(ReplicasInStatus, OneThatMayNotServeIsShownByItsFaultAndHasLostNoRoot) {
  refuse_with(wire::FaultCode::proofs_missing);
  const status::StatusReport seen = report();
  EXPECT_EQ(exit_of(seen), Exit::too_few);
  EXPECT_EQ(seen.roots.at(0).members.at(0).problem, "proofs_missing");
  EXPECT_THAT(formatted(seen), HasSubstr("alpha: the cause and the way out"));
  EXPECT_THAT(formatted(seen), Not(HasSubstr("does not know this root")));
  EXPECT_THAT(formatted(seen), Not(HasSubstr("repair")));
}

TEST_F(ReplicasInStatus, OtherCommandsTakeItForANodeThatRefuses) {
  health_.faults = {{wire::FaultCode::disk_unwritable, "", "its disk is full", true}};
  EXPECT_THAT(rpc::decode(said_by(0), roster_.nodes[0]), IsOk());

  refuse_with(wire::FaultCode::database_rolled_back);
  const Result<rpc::Description> refused = rpc::decode(said_by(0), roster_.nodes[0]);
  ASSERT_THAT(refused, FailsWith(Code::ledger_unavailable));
  EXPECT_EQ(refused.error().message, "database_rolled_back: the cause and the way out");
}

TEST_F(ReplicasInStatus, DoctorSendsTheOperatorToTheDatabase) {
  refuse_with(wire::FaultCode::proofs_missing);
  status::Facts facts;
  facts.home = {"/home/bob/q", true, 0700};
  facts.identity = facts.roster = {"/home/bob/q/a file", true, 0600};
  facts.now_s = now_s;
  facts.quorum = report();
  const std::vector<status::Check> checks = status::diagnose(facts);
  const auto found =
      std::ranges::find(checks, wire::FaultCode::proofs_missing, &status::Check::code);
  ASSERT_NE(found, checks.end());
  EXPECT_THAT(found->next, HasSubstr("quorate-node database status "));
  EXPECT_EQ(std::ranges::count(checks, status::CheckCode::member_unusable, &status::Check::code),
            0);
}

}  // namespace
}  // namespace quorate::cli
