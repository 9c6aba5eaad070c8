// How a replica becomes one of the node's, is replaced, is struck off, and comes back.

#include "tests/node/replication/test_node.h"

namespace quorate::replication {
namespace {

class MembersTest : public TestNode {
 protected:
  void strike_off_b() {
    b_.kill();
    pass_ms(Replica::silent_ms);
    ASSERT_THAT(accept(primary_, "b"), IsOk());
  }
};

TEST_F(MembersTest, ANewReplicaServesOnceAllOthersHaveNotedIt) {
  Machine& c = started_machine("c");
  EXPECT_THAT(c.turn(), FailsSaying(Code::ledger_unavailable, "replicas a and b"));
  EXPECT_EQ(c.refusing_fault(), wire::FaultCode::proofs_missing);
  EXPECT_THAT(a_.record(), IsOk());
  EXPECT_EQ(a_.states(), (States{{"a", "serving"}, {"b", "serving"}, {"c", "joining"}}));
  EXPECT_THAT(c.turn(), FailsSaying(Code::ledger_unavailable, "database accept DIR b"));
  EXPECT_THAT(b_.turn(), IsOk());
  EXPECT_THAT(c.record(), IsOk());
}

TEST_F(MembersTest, TwoThatJoinTogetherDoNotWaitForEachOther) {
  Machine& c = started_machine("c");
  Machine& d = started_machine("d");
  settle({&c, &d, &a_, &b_});
  EXPECT_THAT(c.record(), IsOk());
  EXPECT_THAT(d.record(), IsOk());
}

TEST_F(MembersTest, AReplicaThatTheDatabaseHasForgottenIsWaitedFor) {
  TestServer& standby = copy_of(primary_);
  Machine& c = started_machine("c");
  settle({&c, &a_, &b_});
  ASSERT_THAT(c.record(), IsOk());
  lead_both_to(standby);
  settle({&a_, &b_});
  EXPECT_THAT(a_.turn(), FailsSaying(Code::ledger_unavailable, "database accept DIR c"));
  c.lead_to(standby);
  EXPECT_THAT(c.turn(), FailsWith(Code::rolled_back));
  EXPECT_THAT(a_.turn(), FailsWith(Code::rolled_back));
}

TEST_F(MembersTest, AForgottenReplicaThatMissesNothingIsNoHalt) {
  TestServer& standby = copy_of(primary_);
  Machine& c = started_machine("c");
  settle({&c, &a_, &b_});
  lead_both_to(standby);
  c.lead_to(standby);
  settle({&a_, &b_, &c});
  EXPECT_EQ(listed_at(standby), (States{{"a", "serving"}, {"b", "serving"}, {"c", "serving"}}));
}

TEST_F(MembersTest, AReplicaWithoutItsProofFileMustBeStruckOffFirst) {
  b_.kill();
  Machine& reinstalled = started_machine("b");
  EXPECT_THAT(reinstalled.turn(), FailsSaying(Code::ledger_unavailable, "database accept DIR b"));
  EXPECT_EQ(reinstalled.states(), (States{{"a", "serving"}, {"b", "joining"}}));
  EXPECT_THAT(a_.record(), IsOk());
  strike_off_b();
  settle({&reinstalled, &a_});
  EXPECT_THAT(reinstalled.record(), IsOk());
}

TEST_F(MembersTest, ALaterProcessTakesThePlaceOfAnEarlierOneForGood) {
  Machine& twin = new_machine("b");
  twin.disk.put(twin.proof_name(), b_.disk.content(b_.proof_name()));
  ASSERT_THAT(twin.start(), IsOk());
  TestServer& before = copy_of(primary_);
  EXPECT_THAT(twin.turn(), IsOk());
  EXPECT_THAT(b_.turn(), FailsSaying(Code::ledger_unavailable, "another process"));
  EXPECT_EQ(b_.states().at("b"), "waiting");
  EXPECT_THAT(twin.turn(), IsOk());
  b_.lead_to(before);
  EXPECT_THAT(b_.turn(), FailsSaying(Code::ledger_unavailable, "another process"));
}

TEST_F(MembersTest, AFailoverThatLosesAStartDoesNotLookLikeAnotherProcess) {
  TestServer& standby = copy_of(primary_);
  ASSERT_THAT(b_.start(), IsOk());
  ASSERT_THAT(b_.turn(), IsOk());
  lead_both_to(standby);
  settle({&a_, &b_});
  EXPECT_THAT(b_.record(), IsOk());
}

TEST_F(MembersTest, NobodyWaitsForAReplicaThatIsStruckOff) {
  primary_.restart();
  ASSERT_THAT(a_.turn(), FailsWith(Code::ledger_unavailable));
  strike_off_b();
  EXPECT_THAT(a_.record(), IsOk());
  primary_.restart();
  EXPECT_THAT(a_.record(), IsOk());
  EXPECT_EQ(listed_at(primary_), (States{{"a", "serving"}}));
}

TEST_F(MembersTest, OnlyASilentReplicaThatMissesNothingCanBeStruckOff) {
  EXPECT_THAT(accept(primary_, "z\n"),
              FailsSaying(Code::usage, "\"z\\x0a\". Its replicas are: a, b"));
  EXPECT_THAT(accept(primary_, "b"), FailsSaying(Code::usage, "stop it"));
  TestServer& standby = copy_of(primary_);
  ASSERT_THAT(b_.record(), IsOk());
  b_.lead_to(standby);
  ASSERT_THAT(b_.turn(), FailsWith(Code::rolled_back));
  pass_ms(Replica::silent_ms);
  EXPECT_THAT(accept(standby, "b"), FailsSaying(Code::usage, "commits missing"));
}

TEST_F(MembersTest, AStruckOffReplicaThatMissesNothingJoinsAnew) {
  strike_off_b();
  ASSERT_THAT(a_.record(), IsOk());
  ASSERT_THAT(b_.start(), IsOk());
  EXPECT_THAT(b_.turn(), FailsSaying(Code::ledger_unavailable, "is new"));
  ASSERT_THAT(a_.turn(), IsOk());
  EXPECT_THAT(b_.record(), IsOk());
}

TEST_F(MembersTest, AStruckOffReplicaThatMissesCommitsRefusesAlone) {
  TestServer& standby = copy_of(primary_);
  ASSERT_THAT(b_.record(), IsOk());
  pass_ms(Replica::silent_ms);
  lead_both_to(standby);
  ASSERT_THAT(accept(standby, "b"), IsOk());
  ASSERT_THAT(a_.record(), IsOk());
  EXPECT_THAT(b_.turn(), FailsSaying(Code::rolled_back, "audited"));
  EXPECT_EQ(b_.states().at("b"), "halted");
  EXPECT_THAT(a_.record(), IsOk());
}

TEST_F(MembersTest, AReplicaThatHasJoinedAnewAnswersForItsFormerSelf) {
  TestServer& standby = copy_of(primary_);
  strike_off_b();
  ASSERT_THAT(b_.start(), IsOk());
  settle({&b_, &a_});
  lead_both_to(standby);
  settle({&a_, &b_});
  EXPECT_THAT(a_.record(), IsOk());
  EXPECT_THAT(b_.record(), IsOk());
}

TEST_F(MembersTest, AnOldDumpDoesNotBringAStruckOffReplicaBackToTheRightDatabase) {
  TestServer& dump = copy_of(primary_);
  strike_off_b();
  Machine& successor = started_machine("b");
  settle({&successor, &a_});
  ASSERT_THAT(successor.record(), IsOk());
  for (TestServer* const server : {&dump, &primary_}) {
    a_.lead_to(*server);
    successor.lead_to(*server);
    settle({&successor, &a_});
    EXPECT_EQ(a_.refusing_fault(),
              server == &dump ? wire::FaultCode::database_rolled_back : wire::HealthCode());
  }
  EXPECT_EQ(listed_at(primary_), (States{{"a", "serving"}, {"b", "serving"}}));
}

TEST_F(MembersTest, ANodeHasAtMostSixtyFourReplicas) {
  ASSERT_THAT(
      primary_.database().run(
          "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 62)"
          " INSERT INTO replica SELECT CAST(printf('%016d', i) AS BLOB), 'r' || i, '',"
          " process, 1, 0, proved, '', settings, 0, x'', 0 FROM n, replica WHERE name = 'a'"),
      IsOk());
  Machine& c = started_machine("c");
  EXPECT_THAT(c.turn(), FailsSaying(Code::ledger_unavailable, "can have no more"));
  ASSERT_THAT(accept(primary_, "r1"), IsOk());
  EXPECT_THAT(c.turn(), FailsSaying(Code::ledger_unavailable, "a, b, r10, r11 and 59 more"));
}

TEST_F(MembersTest, ACommandDoesNotWriteWhereNoReplicaIsLeft) {
  strike_off_b();
  ASSERT_THAT(accept(primary_, "a"), IsOk());
  EXPECT_THAT(check_command(a_, primary_), FailsSaying(Code::ledger_unavailable, "no replica"));
}

TEST_F(MembersTest, AMoveMakesItsTablesEnablesThemAndCanDropThem) {
  TestServer& server = unfinished_server();
  Machine& first = new_machine("first");
  Command move(first, server);
  const Origin found = origin_of(move.database).value().value();
  EXPECT_EQ(found.origin, test_origin);
  EXPECT_EQ(found.copy, CopyId{7});
  EXPECT_FALSE(found.is_enabled);
  // The first commit is lost, and the second is reported as failed.
  for (const auto fate : {TestConnection::Failed::lost, TestConnection::Failed::stands}) {
    move.database.fail_commit(fate);
    ASSERT_THAT(enable(move.database, *move.ledger, move.entropy, first.own()),
                FailsWith(Code::io));
    move.database.unlock();
    ASSERT_THAT(move.database.lock({1000, 1000}), IsOk());
  }
  ASSERT_THAT(enable(move.database, *move.ledger, move.entropy, first.own()), IsOk());
  EXPECT_TRUE(origin_of(move.database).value().value().is_enabled);
  EXPECT_EQ(listed_at(server), (States{{"first", "silent"}}));

  ASSERT_THAT(move.database.begin(), IsOk());
  ASSERT_THAT(drop_tables(move.database), IsOk());
  ASSERT_THAT(move.database.commit(), IsOk());
  EXPECT_FALSE(origin_of(move.database).value().has_value());
}

TEST_F(MembersTest, TheFirstReplicaKnowsTheLedgerThatWasMoved) {
  TestServer& server = unfinished_server();
  Machine& first = new_machine("first");
  {
    Command move(first, server);
    ASSERT_THAT(move.record(), IsOk());
    ASSERT_THAT(enable(move.database, *move.ledger, move.entropy, first.own()), IsOk());
  }
  // So an older node.db can't be moved in its place.
  Command again(first, unfinished_server());
  EXPECT_THAT(enable(again.database, *again.ledger, again.entropy, first.own()),
              FailsSaying(Code::rolled_back, "0 of 1 records"));
  EXPECT_FALSE(origin_of(again.database).value().value().is_enabled);
}

}  // namespace
}  // namespace quorate::replication
