// Restarts, failovers and restored copies: no replica serves from a database that lacks a commit
// which one of them has acted on, and all serve again from one that lacks none.

#include "tests/node/replication/test_node.h"

namespace quorate::replication {
namespace {

using LostCommitsTest = TestNode;

TEST_F(LostCommitsTest, AfterARestartOfTheServerNobodyServesUntilAllHaveProved) {
  primary_.restart();
  EXPECT_EQ(listed_at(primary_), (States{{"a", "waiting"}, {"b", "waiting"}}));
  for (int i = 0; i < 2; ++i) {
    EXPECT_THAT(a_.turn(), FailsSaying(Code::ledger_unavailable, "database accept DIR b"));
  }
  EXPECT_EQ(a_.refusing_fault(), wire::FaultCode::proofs_missing);
  EXPECT_FALSE(primary_.is_locked());
  EXPECT_THAT(b_.record(), IsOk());
  EXPECT_THAT(a_.record(), IsOk());
}

TEST_F(LostCommitsTest, AStandbyThatHasEverythingIsServedFrom) {
  ASSERT_THAT(a_.change("root"), IsOk());
  ASSERT_THAT(b_.record(), IsOk());
  lead_both_to(copy_of(primary_));
  EXPECT_THAT(a_.turn(), FailsWith(Code::ledger_unavailable));
  EXPECT_THAT(b_.record(), IsOk());
  EXPECT_THAT(a_.record(), IsOk());
}

TEST_F(LostCommitsTest, ALostRecordHaltsAllUntilTheRightDatabaseIsBack) {
  TestServer& standby = copy_of(primary_);
  ASSERT_THAT(a_.record(), IsOk());
  lead_both_to(standby);
  EXPECT_THAT(a_.turn(), FailsSaying(Code::rolled_back, "1 of 2 records"));
  EXPECT_THAT(b_.turn(), FailsSaying(Code::rolled_back, "replica a has seen"));
  EXPECT_EQ(b_.refusing_fault(), wire::FaultCode::database_rolled_back);
  EXPECT_EQ(b_.states(), (States{{"a", "halted"}, {"b", "waiting"}}));
  ASSERT_THAT(a_.start(), IsOk());
  EXPECT_THAT(a_.turn(), FailsWith(Code::rolled_back));

  lead_both_to(primary_);
  settle({&a_, &b_});
  EXPECT_THAT(a_.record(), IsOk());
  EXPECT_THAT(b_.record(), IsOk());
}

TEST_F(LostCommitsTest, OtherRecordsAtTheSameNumbersAreNoticed) {
  TestServer& standby = copy_of(primary_);
  ASSERT_THAT(a_.record(), IsOk());
  a_.lead_to(standby);
  // As many as were lost, and then more.
  for (int i = 0; i < 2; ++i) {
    ASSERT_THAT(Command(b_, standby).record(), IsOk());
    EXPECT_THAT(a_.turn(), FailsSaying(Code::rolled_back, "first 2 records"));
  }
}

TEST_F(LostCommitsTest, ALostChangeIsNoticedAlsoWhereAnotherHasItsNumber) {
  TestServer& standby = copy_of(primary_);
  ASSERT_THAT(a_.change("cosigned"), IsOk());
  a_.lead_to(standby);
  for (int i = 0; i < 3; ++i) {
    EXPECT_THAT(a_.turn(), FailsSaying(Code::rolled_back, "change 1 "));
    Command command(b_, standby);
    ASSERT_THAT(note_change(command.database, command.entropy), IsOk());
  }
}

TEST_F(LostCommitsTest, WhatAReplicaHasOnlyShownIsProvedToo) {
  TestServer& standby = copy_of(primary_);
  ASSERT_THAT(a_.record(), IsOk());
  ASSERT_THAT(b_.turn(), IsOk());
  b_.lead_to(standby);
  EXPECT_THAT(b_.turn(), FailsWith(Code::rolled_back));
}

TEST_F(LostCommitsTest, ACommitIsInTheProofFileWhenCommitReturns) {
  TestServer& standby = copy_of(primary_);
  ASSERT_THAT(a_.begin(), IsOk());
  ASSERT_THAT(a_.commit([&] { return a_.append_record(); }), IsOk());
  a_.kill();
  a_.disk.cut_power(MemoryDisk::Unsynced::lost);
  lead_both_to(standby);
  // The other one knows nothing of it, and so must wait.
  EXPECT_THAT(b_.turn(), FailsWith(Code::ledger_unavailable));
  ASSERT_THAT(a_.start(), IsOk());
  EXPECT_THAT(a_.turn(), FailsWith(Code::rolled_back));
  EXPECT_THAT(b_.turn(), FailsWith(Code::rolled_back));
}

TEST_F(LostCommitsTest, ACommitThatWasReportedAsFailedMayBeLost) {
  TestServer& standby = copy_of(primary_);
  a_.database().fail_commit(TestConnection::Failed::stands);
  ASSERT_THAT(a_.record(), FailsWith(Code::ledger_unavailable));
  b_.database().fail_commit(TestConnection::Failed::stands);
  ASSERT_THAT(b_.turn(), FailsWith(Code::ledger_unavailable));
  lead_both_to(standby);
  settle({&a_, &b_});
  EXPECT_THAT(a_.record(), IsOk());
}

TEST_F(LostCommitsTest, AnOldPrimaryAndAPromotedStandbyAreNeverBothServedFrom) {
  TestServer& standby = copy_of(primary_);
  lead_both_to(standby);
  settle({&a_, &b_});
  // The old primary has not restarted, and its rows still say that both have proved.
  a_.lead_to(primary_);
  settle({&a_, &b_});
  EXPECT_THAT(b_.record(), IsOk());
  EXPECT_THAT(a_.record(), FailsWith(Code::ledger_unavailable));
  ASSERT_THAT(a_.start(), IsOk());
  EXPECT_THAT(a_.record(), FailsWith(Code::ledger_unavailable));
  b_.lead_to(primary_);
  EXPECT_THAT(b_.record(), FailsWith(Code::rolled_back));
}

TEST_F(LostCommitsTest, AProofIsGivenOnlyOnceItsRoundIsInTheFile) {
  lead_both_to(copy_of(primary_));
  ASSERT_THAT(b_.turn(), FailsWith(Code::ledger_unavailable));
  a_.disk.fail_steps(0);
  EXPECT_THAT(a_.turn(), FailsSaying(Code::ledger_unavailable, "proof file"));
  EXPECT_THAT(b_.turn(), FailsSaying(Code::ledger_unavailable, "proof of replica a"));
}

TEST_F(LostCommitsTest, TwoRoundsOfOneNumberAreNotTheSameRound) {
  TestServer& one = copy_of(primary_);
  TestServer& other = copy_of(primary_);
  a_.lead_to(one);
  b_.lead_to(other);
  settle({&a_, &b_});
  // Each would now complete the round that the other has begun.
  a_.lead_to(other);
  b_.lead_to(one);
  settle({&a_, &b_});
  EXPECT_THAT(a_.record(), FailsWith(Code::ledger_unavailable));
  EXPECT_THAT(b_.record(), FailsWith(Code::ledger_unavailable));
  lead_both_to(one);
  settle({&a_, &b_});
  EXPECT_THAT(a_.record(), IsOk());
}

TEST_F(LostCommitsTest, AVisitToTheWrongDatabaseDoesNotSpoilTheRightOne) {
  TestServer& standby = copy_of(primary_);
  a_.database().fail_commit(TestConnection::Failed::stands);
  ASSERT_THAT(a_.record(), FailsWith(Code::ledger_unavailable));
  lead_both_to(standby);
  settle({&a_, &b_});
  ASSERT_THAT(b_.record(), IsOk());
  a_.lead_to(primary_);
  ASSERT_THAT(a_.turn(), FailsWith(Code::ledger_unavailable));
  a_.lead_to(standby);
  settle({&a_, &b_});
  EXPECT_THAT(a_.record(), IsOk());
}

TEST_F(LostCommitsTest, ASnapshotThatKeepsTheServersRunBeginsARoundToo) {
  TestServer& snapshot = snapshot_of(primary_);
  ASSERT_THAT(b_.turn(), IsOk());
  ASSERT_THAT(a_.record(), IsOk());
  lead_both_to(snapshot);
  EXPECT_THAT(b_.turn(), FailsWith(Code::ledger_unavailable));
  EXPECT_THAT(a_.turn(), FailsWith(Code::rolled_back));
}

TEST_F(LostCommitsTest, ALedgerThatDoesNotLoadHaltsAllUntilItIsMended) {
  ASSERT_THAT(b_.record(), IsOk());
  sql::Database& edited = primary_.database();
  ASSERT_THAT(edited.run("UPDATE checkpoint SET note = 'x' || note"), IsOk());
  EXPECT_THAT(a_.turn(), FailsWith(Code::rolled_back));
  EXPECT_THAT(b_.turn(), FailsWith(Code::rolled_back));
  ASSERT_THAT(edited.run("UPDATE checkpoint SET note = substr(note, 2)"), IsOk());
  settle({&a_, &b_});
  EXPECT_THAT(a_.record(), IsOk());
  EXPECT_THAT(b_.record(), IsOk());
}

TEST_F(LostCommitsTest, ACommitThatCannotBeNotedFailsAndNothingMoreIsWritten) {
  a_.disk.fail_steps(0);
  EXPECT_THAT(a_.record(), FailsSaying(Code::ledger_unavailable, "proof file"));
  EXPECT_EQ(a_.refusing_fault(), wire::FaultCode::disk_unwritable);
  const int commits = a_.database().commits();
  EXPECT_THAT(a_.record(), FailsWith(Code::ledger_unavailable));
  EXPECT_EQ(a_.database().commits(), commits);
  EXPECT_THAT(b_.record(), IsOk());
  a_.disk.heal();
  EXPECT_THAT(a_.record(), IsOk());
}

TEST_F(LostCommitsTest, APowerCutAtAnyWriteOfATurnNeedsNoOperator) {
  for (int good = 0;; ++good) {
    primary_.restart();
    ASSERT_THAT(b_.turn(), FailsWith(Code::ledger_unavailable));
    ASSERT_THAT(a_.start(), IsOk());
    const int failures = a_.disk.failures();
    a_.disk.fail_steps(good);
    (void)a_.record();
    a_.kill();
    a_.disk.cut_power(MemoryDisk::Unsynced::garbled);
    ASSERT_THAT(a_.start(), IsOk()) << good;
    ASSERT_THAT(a_.record(), IsOk()) << good;
    if (a_.disk.failures() == failures) break;
  }
}

TEST_F(LostCommitsTest, ARoundWhoseCommitFailedIsBegunAgain) {
  for (const auto fate : {TestConnection::Failed::lost, TestConnection::Failed::stands}) {
    primary_.restart();
    a_.database().fail_commit(fate);
    ASSERT_THAT(a_.turn(), FailsWith(Code::ledger_unavailable));
    settle({&b_, &a_});
    EXPECT_THAT(a_.record(), IsOk());
    EXPECT_THAT(b_.record(), IsOk());
  }
}

TEST_F(LostCommitsTest, ACommandWritesOnlyWhereAllHaveProved) {
  EXPECT_THAT(check_command(a_, primary_), IsOk());
  TestServer& dump = copy_of(primary_);
  ASSERT_THAT(a_.record(), IsOk());
  EXPECT_THAT(check_command(a_, dump), FailsSaying(Code::ledger_unavailable, "replicas a and b"));
  lead_both_to(dump);
  settle({&a_, &b_});
  EXPECT_THAT(check_command(a_, dump), FailsWith(Code::rolled_back));
}

TEST_F(LostCommitsTest, ACommandDoesNotWriteToAFormerPrimary) {
  TestServer& standby = copy_of(primary_);
  lead_both_to(standby);
  settle({&a_, &b_});
  EXPECT_THAT(check_command(a_, standby), IsOk());
  EXPECT_THAT(check_command(a_, primary_), FailsSaying(Code::ledger_unavailable, "former primary"));
  // Nor where that has a round of the same number.
  ASSERT_THAT(primary_.database().run("UPDATE head SET round = round + 1"), IsOk());
  EXPECT_THAT(check_command(a_, primary_), FailsSaying(Code::ledger_unavailable, "former primary"));
}

TEST_F(LostCommitsTest, ACommandDoesNotWriteWhereItsOwnProofFails) {
  TestServer& snapshot = snapshot_of(primary_);
  ASSERT_THAT(a_.record(), IsOk());
  EXPECT_THAT(check_command(a_, snapshot), FailsSaying(Code::rolled_back, "1 of 2 records"));
}

TEST_F(LostCommitsTest, ACommandMakesNoProofFileAndRefusesADamagedOne) {
  Machine& c = new_machine("c");
  EXPECT_THAT(check_command(c, primary_), IsOk());
  EXPECT_TRUE(c.disk.names_in("node").empty());
  c.disk.put(c.proof_name(), Bytes(100));
  EXPECT_THAT(check_command(c, primary_), FailsSaying(Code::configuration, "damaged"));
}

}  // namespace
}  // namespace quorate::replication
