// A database that somebody else wrote into.

#include <gmock/gmock.h>

#include "tests/node/revocation/fixture.h"

namespace quorate::testing {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

class Rewritten : public HoldingsTest {
 protected:
  // A chain of two, a list of the node's own root, and what it approved beside.
  Rewritten() {
    const json first = first_bundle();
    const json alice = entry("person", "alice", start + 5 * day);
    const json bob = entry("person", "bob", start + 5 * day);
    EXPECT_TRUE(publish_bundle(first));
    EXPECT_TRUE(publish_bundle(next_bundle(first)));
    EXPECT_TRUE(publish_list(list(1, {alice})));
    EXPECT_TRUE(publish_list(list(2, {alice})));
    EXPECT_TRUE(publish_list(list(1, {alice}), other_root));
    EXPECT_TRUE(approve(list_statement(list(3, {alice, bob}))));
  }
};

TEST_F(Rewritten, NothingWhereNobodyWrote) { EXPECT_TRUE(TrustStore::open(*database_)); }

TEST_F(Rewritten, IsNoticedWhenItIsOpened) {
  struct Case {
    const char* sql;
    const char* reason;
  };
  const std::vector<Case> cases = {
      {"UPDATE holding_entry SET listed = 0", "alice is on list"},
      {"UPDATE holding_entry SET until = 1 WHERE value = 'alice'", "alice is on list"},
      {"DELETE FROM holding_entry", "alice is on list"},
      {"INSERT INTO holding_entry (root_id, type, value, until, listed)"
       " SELECT root_id, type, 'bob', until, listed FROM holding_entry",
       "bob is recorded as being on list"},
      {"UPDATE holding_entry SET value = 'carol' WHERE value = 'alice'", "alice is on list"},
      {"DELETE FROM holding_list", "no such list is held"},
      {"DELETE FROM holding_list_name", "two names"},
      {"UPDATE holding_list SET number = number + 1", "its row does not match its payload"},
      {"UPDATE holding_list SET next_update = next_update + 1",
       "its row does not match its payload"},
      {"UPDATE holding_list SET issued = issued - 1", "its row does not match its payload"},
      {"UPDATE holding_list SET payload = x'7b7d'", "is invalid"},
      {"UPDATE holding_list SET signature = zeroblob(64)", "not signed by its root"},
      {"UPDATE holding_list SET root_id = zeroblob(32) WHERE number = 2", "not signed"},
      {"UPDATE holding_bundle SET expires = expires + 1", "its stored expiry"},
      {"UPDATE holding_bundle SET list = 'persons'", "revocation root does not match"},
      {"UPDATE holding_bundle SET list_root = zeroblob(32)", "revocation root does not match"},
      {"UPDATE holding_bundle SET hash = zeroblob(32)", "another payload"},
      {"UPDATE holding_bundle SET payload = x'7b7d'", "is invalid"},
      {"UPDATE holding_bundle SET signatures = x'0000'", "is not signed"},
      {"DELETE FROM holding_bundle WHERE version = 1", "its operator did not name"},
  };
  for (const Case& item : cases) {
    ASSERT_TRUE(database_->begin());
    ASSERT_TRUE(database_->run(item.sql));
    const auto opened = TrustStore::open(*database_);
    database_->roll_back();
    ASSERT_THAT(opened, FailsWith(Code::ledger_rewritten)) << item.sql;
    EXPECT_THAT(opened.error().message, HasSubstr(item.reason)) << item.sql;
  }
  EXPECT_TRUE(TrustStore::open(*database_));
}

TEST_F(Rewritten, OlderListsAndBatchesAreVerifiedToo) {
  const Bytes batch = batch_of(9, {{1, now_ + day}});
  ASSERT_TRUE(publish_batch(batch));
  ASSERT_TRUE(publish_list(list(3, {batch_entry(batch)})));  // without alice, so list 2 is kept
  for (const char* sql : {"UPDATE holding_list_kept SET signature = zeroblob(64)",
                          "UPDATE holding_list_kept SET payload = x'7b7d'",
                          "UPDATE holding_batch SET batch = x'00'"}) {
    ASSERT_TRUE(database_->begin());
    ASSERT_TRUE(database_->run(sql));
    const auto opened = TrustStore::open(*database_);
    database_->roll_back();
    EXPECT_THAT(opened, FailsWith(Code::ledger_rewritten)) << sql;
  }
}

TEST_F(Rewritten, AReplicaReadsAgainWhatAnotherHasTaken) {
  TrustStore other = TrustStore::open(*database_).value();
  other.set_time(now_);
  other.know_roots({{root_id(revocation_root), {"revocations", "revocation"}}});
  EXPECT_FALSE(other.is_revoked(statement::RevocationType::person, "bob").value());
  ASSERT_TRUE(publish_list(list(3, {entry("person", "bob", start + 5 * day)})));
  other.read_again();
  EXPECT_TRUE(other.is_revoked(statement::RevocationType::person, "bob").value());
}

TEST_F(Rewritten, IsNoticedWhenAReplicaReadsAgain) {
  ASSERT_TRUE(database_->begin());
  ASSERT_TRUE(database_->run("UPDATE holding_list SET signature = zeroblob(64)"));
  trust_store_->read_again();
  for (int asked = 0; asked < 2; ++asked) {
    const auto revoked = trust_store_->is_revoked(statement::RevocationType::person, "carol");
    ASSERT_THAT(revoked, FailsWith(Code::io));
    EXPECT_THAT(revoked.error().message, HasSubstr("not signed by its root"));
  }
  database_->roll_back();
  trust_store_->read_again();
  EXPECT_TRUE(trust_store_->is_revoked(statement::RevocationType::person, "alice").value());
}

}  // namespace
}  // namespace quorate::testing
