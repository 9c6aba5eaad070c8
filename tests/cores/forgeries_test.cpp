// What somebody who has a node's database, and not its identity key, can't make it believe.

#include <gtest/gtest.h>

#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {
namespace {

class Forgeries : public ::testing::Test {
 protected:
  void SetUp() override {
    auto made = world_.create_root("releases", "file");
    ASSERT_TRUE(made);
    releases_ = std::move(made);
    files_ = world_.create_root("files", "file");
    ASSERT_TRUE(files_);
    request_ = world_.request_for(world_.file_statement(*releases_), world_.requester);
    ASSERT_EQ(code_of(call()), Code::approval_missing);
  }
  node::Answer call() { return world_.sign_with(0, *releases_, request_); }
  void edit(const std::string& sql) {
    ASSERT_TRUE(world_.hosts[0]->store().database().run(sql.c_str()).has_value());
  }
  // Its verdict is the last leaf.
  Bytes approved_request() {
    Bytes allowed = world_.request_for(world_.file_statement(*files_), world_.requester);
    EXPECT_TRUE(std::holds_alternative<node::PartialAnswer>(world_.sign_with(0, *files_, allowed)));
    return allowed;
  }
  static void expect_nothing_signed(const node::Answer& answer) {
    ASSERT_EQ(code_of(answer), Code::ledger_unavailable);
    EXPECT_TRUE(std::get<node::Refused>(answer).verdict.empty());
  }

  QuorumFixture world_;
  std::optional<ceremony::EpochRecord> releases_;
  std::optional<ceremony::EpochRecord> files_;
  Bytes request_;
};

TEST_F(Forgeries, PendingVerdictTurnedIntoAnApproval) {
  // The node's own approval of another request takes the place of the record and of the row.
  approved_request();
  edit(
      "UPDATE leaf SET data = (SELECT data FROM leaf ORDER BY number DESC LIMIT 1)"
      " WHERE number = (SELECT min(leaf) FROM answer)");
  edit(
      "REPLACE INTO answer SELECT (SELECT min(leaf) FROM answer), person, policy_file, lists,"
      " stands_until, reason_salt, listed, proof FROM answer ORDER BY leaf DESC LIMIT 1");
  expect_nothing_signed(call());
}

TEST_F(Forgeries, ApprovalMovedToAnotherRequestIsNotTakenForIt) {
  approved_request();
  edit("UPDATE OR IGNORE asked SET leaf = (SELECT max(leaf) FROM answer)");
  EXPECT_EQ(code_of(call()), Code::approval_missing);
}

TEST_F(Forgeries, AnyEditedColumnOfAnAnswerYieldsNoSignature) {
  for (const std::string change :
       {"leaf = leaf + 1000", "person = 'carol'", "policy_file = zeroblob(32)", "policy_file = x''",
        "lists = policy_file", "stands_until = 9000000000", "reason_salt = substr(proof, 1, 16)",
        "listed = x''", "listed = CAST(substr(listed, 1, 32) || x'01' AS BLOB)",
        "proof = zeroblob(32)", "proof = x''", "listed = x'', proof = zeroblob(128)"}) {
    SCOPED_TRACE(change);
    const Bytes allowed = approved_request();
    edit("UPDATE answer SET " + change + " WHERE leaf = (SELECT max(number) FROM leaf)");
    expect_nothing_signed(world_.sign_with(0, *files_, allowed));
  }
}

TEST_F(Forgeries, AnEditedLeafYieldsNoSignature) {
  std::vector<std::pair<Bytes, std::uint64_t>> approved;
  for (int i = 0; i < 3; ++i) {
    Bytes allowed = approved_request();
    approved.emplace_back(std::move(allowed), world_.hosts[0]->records() - 1);
  }
  // In the record the time and the request id; then the salt, which no MAC covers.
  for (const int index : {57, 80, 1}) {
    SCOPED_TRACE(index);
    const auto [allowed, leaf] = approved.back();
    approved.pop_back();
    edit("UPDATE leaf SET data = CAST(substr(data, 1, " + std::to_string(index - 1) +
         ") || x'ffee' || substr(data, " + std::to_string(index + 2) +
         ") AS BLOB) WHERE number = " + std::to_string(leaf));
    expect_nothing_signed(world_.sign_with(0, *files_, allowed));
  }
}

TEST_F(Forgeries, ClientThatBringsNobodysEvidenceIsHeldOff) {
  const Person stranger{ed25519::SigningKey::draw(world_.entropy)};
  const Bytes request = world_.request_for(world_.file_statement(*releases_), stranger);
  const auto pairs = world_.commitments(*releases_, {0, 1});  // a refusal spends none
  for (int i = 0; i < 120; ++i) {
    ASSERT_EQ(code_of(world_.sign(0, *releases_, request, pairs)), Code::key_unknown);
  }
  EXPECT_EQ(code_of(world_.sign(0, *releases_, request, pairs)), Code::busy);
  EXPECT_EQ(code_of(call()), Code::busy);  // of this client, whatever it brings
  world_.clock_ms += 61'000;
  EXPECT_EQ(code_of(call()), Code::approval_missing);
}

}  // namespace
}  // namespace quorate::testing
