// A disk that fails right after a commit: who asked for it is told that it failed, and it stands.

#include <gtest/gtest.h>

#include "proto/ceremony/transcript.h"
#include "tests/cores/confirmed_ceremony.h"
#include "tests/cores/quorum_fixture.h"
#include "tests/support/failing_disk.h"

namespace quorate::testing {
namespace {

class StandingCommits : public ::testing::Test {
 protected:
  // The host's next commit is durable in the log; then emptying the log fails, until heal().
  void fail_after_the_next_commit(Host& host) {
    disk_.fail_syncs(FailingDisk::Of::databases, 1, SQLITE_FULL);  // so the log stays long
    auto transaction = host.store().begin();
    ASSERT_TRUE(transaction.has_value());
    ASSERT_TRUE(host.store().put_fact("much", Bytes(6 << 20)).has_value());
    ASSERT_TRUE(transaction->commit().has_value());
    disk_.fail_syncs(FailingDisk::Of::databases);
  }

  FailingDisk disk_;  // stands before every database that is opened from here on
};

TEST_F(StandingCommits, AnActivatedRootGivesCommitmentsOnceTheDiskIsWell) {
  ConfirmedCeremony ceremony;
  fail_after_the_next_commit(*ceremony.world.hosts[0]);
  ASSERT_FALSE(ceremony.activates());
  disk_.heal();
  const auto record = ceremony::verify(ceremony.certificate);
  ASSERT_TRUE(record.has_value());
  const node::Answer answer =
      ceremony.world.call(0, node::Commit{record->root_id(), record->members.epoch, 1});
  EXPECT_TRUE(std::holds_alternative<node::Commitments>(answer));
}

TEST_F(StandingCommits, APolicyWhoseChangeIsRecordedIsInForce) {
  QuorumFixture world;
  const auto root = world.create_root("files", "file");
  ASSERT_TRUE(root.has_value());
  Host& alpha = *world.hosts[0];
  std::string other = alpha.policy();
  const std::string both = "[\"file\", \"git\"]";
  other.replace(other.find(both), both.size(), "[\"git\"]");
  const std::uint64_t before = alpha.records();
  fail_after_the_next_commit(alpha);
  EXPECT_TRUE(alpha.reload(other, world.now()).has_value());
  EXPECT_NE(alpha.store().database().problem(), "") << "the disk did not fail";
  disk_.heal();
  const node::Answer described = world.call(0, node::Describe{});
  EXPECT_EQ(std::get<node::Description>(described).policy_error, "");
  EXPECT_EQ(alpha.records(), before + 1);
  const Bytes request = world.request_for(world.file_statement(*root), world.requester);
  EXPECT_EQ(code_of(world.sign_with(0, *root, request)), Code::namespace_not_allowed);
}

}  // namespace
}  // namespace quorate::testing
