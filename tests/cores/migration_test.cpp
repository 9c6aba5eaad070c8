// A database that goes back to the older layout, and forward again: what is believed of its rows.
// tests/lifecycle/upgrade_database_test.py does the same with the programs of earlier releases.

#include <gtest/gtest.h>

#include "node/ledger/migration.h"
#include "proto/ledger/receipt.h"
#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {
namespace {

class Migration : public ::testing::Test {
 protected:
  void SetUp() override {
    users_ = world_.create_root("ssh-users", "ssh-user-ca");
    ASSERT_TRUE(users_);
    asked_ = world_.certificate_statement(*users_);
    first_ = signed_part(call());
  }
  Host& host() { return *world_.hosts[0]; }
  node::Answer call() {
    return world_.sign_with(0, *users_, world_.request_for(asked_, world_.requester));
  }
  static ledger::SignedVerdict signed_part(const node::Answer& answer) {
    auto verdict =
        ledger::decode_signed_verdict(std::get<node::PartialAnswer>(answer).verdict).value();
    verdict.receipt.clear();
    return verdict;
  }
  Result<std::uint64_t> downgrade() {
    return node::downgrade_format(host().store(), host().core().ledger(), host().signing_key(),
                                  [](std::uint64_t, std::uint64_t) {});
  }
  void restart() {
    host().crash();
    world_.start(0);
  }
  void edit(const char* sql) { ASSERT_TRUE(host().store().database().run(sql).has_value()); }
  std::int64_t count(const std::string& rows) {
    auto query = host().store().database().query(("SELECT count(*) FROM " + rows).c_str()).value();
    EXPECT_TRUE(query.step().value());
    return query.integer(0);
  }

  QuorumFixture world_;
  std::optional<ceremony::EpochRecord> users_;
  statement::Statement asked_;
  ledger::SignedVerdict first_;
};

TEST_F(Migration, AnApprovalAndItsSerialGoBackAndForth) {
  for (int turn = 0; turn < 2; ++turn) {
    ASSERT_EQ(downgrade().value(), 1u);
    EXPECT_EQ(host().store().layout_number().value(), 2);
    EXPECT_EQ(count("answer") + count("asked") + count("live") + count("spent_nonce"), 0);
    EXPECT_EQ(count("verdict"), 1);
    EXPECT_EQ(count("serial JOIN verdict USING (request_id)"), 1);
    restart();
    EXPECT_EQ(host().store().layout_number().value(), 4);
    EXPECT_TRUE(signed_part(call()) == first_);
  }
}

TEST_F(Migration, AForgedOldRowIsNotBlessed) {
  ASSERT_TRUE(downgrade().has_value());
  edit("UPDATE verdict SET stands_until = 9000000000");
  restart();
  EXPECT_EQ(code_of(call()), Code::ledger_unavailable);
}

TEST_F(Migration, EvidenceAddedToTheOldTableDoesNotBecomeATokenWhenItsRowIsRenewed) {
  ASSERT_TRUE(downgrade().has_value());
  edit("INSERT INTO listed SELECT request_id, policy_file, vouched FROM verdict");
  restart();
  ASSERT_TRUE(host().reload(host().policy() + "# changed\n", world_.now()));
  EXPECT_TRUE(signed_part(call()) == first_);
  ASSERT_EQ(count("answer WHERE length(proof) = 32"), 1);
  edit("DELETE FROM listed");
  ASSERT_TRUE(downgrade().has_value());
  EXPECT_EQ(count("listed WHERE vouched = zeroblob(64)"), 2);
}

TEST_F(Migration, AForgedRowIsNotSignedOnTheWayBackAndNothingChanges) {
  edit("UPDATE answer SET stands_until = 9000000000");
  const auto refused = downgrade();
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code, Code::ledger_rewritten);
  EXPECT_EQ(host().store().layout_number().value(), 4);
  EXPECT_EQ(count("verdict"), 0);
}

TEST_F(Migration, RequestsThatEndedADayBeforeTheLastRecordAreLeftBehind) {
  world_.clock_ms = (asked_.not_after + store::Verdicts::retention_s + 1) * 1000;
  restart();  // which is the last record
  ASSERT_TRUE(downgrade().has_value());
  ASSERT_EQ(count("verdict"), 1);
  restart();
  EXPECT_EQ(count("answer"), 0);
}

}  // namespace
}  // namespace quorate::testing
