// Turns on a server that loses nothing: what is stale, what a turn costs, failed commits, settings,
// clocks and the keeper.

#include "node/replication/replica.h"
#include "node/store/rate_limit_buckets.h"
#include "node/store/tables.h"
#include "tests/node/replication/test_node.h"

namespace quorate::replication {
namespace {

using ::testing::ElementsAre;
using ::testing::StartsWith;
using TurnsTest = TestNode;

constexpr const char* everything = "ledger roots trust inbox cards";

std::string words_for(const Stale& stale) {
  const std::string words = std::string(stale.ledger ? " ledger" : "") +
                            (stale.roots ? " roots" : "") + (stale.trust ? " trust" : "") +
                            (stale.inbox ? " inbox" : "") + (stale.cards ? " cards" : "");
  return words.empty() ? "nothing" : words.substr(1);
}

std::string stale_at(Machine& machine) {
  const Result<Turn> turn = machine.turn();
  return turn ? words_for(turn->stale) : turn.error().message;
}

TEST_F(TurnsTest, EverythingIsStaleAtTheFirstTurnAndOnANewConnection) {
  ASSERT_THAT(a_.start(), IsOk());
  EXPECT_EQ(stale_at(a_), everything);
  EXPECT_EQ(stale_at(a_), "nothing");
  a_.database().disconnect();
  EXPECT_EQ(stale_at(a_), everything);
}

TEST_F(TurnsTest, OwnCommitsMakeNothingStale) {
  ASSERT_THAT(a_.record(), IsOk());
  ASSERT_THAT(a_.change("root"), IsOk());
  EXPECT_EQ(stale_at(a_), "nothing");
}

TEST_F(TurnsTest, ReplicasWriteOneLedgerByTurns) {
  for (int i = 0; i < 3; ++i) {
    ASSERT_THAT(a_.record(), IsOk());
    ASSERT_THAT(b_.record(), IsOk());
  }
  EXPECT_EQ(stale_at(a_), "ledger");
  EXPECT_EQ(a_.ledger().tree().value().size, 7u);
  EXPECT_EQ(a_.ledger().note().value(), b_.ledger().note().value());
}

TEST_F(TurnsTest, WhatIsStaleFollowsTheTablesThatAnotherHasChanged) {
  ASSERT_THAT(primary_.database().run("CREATE TABLE of_a_later_release (number INTEGER)"), IsOk());
  const std::pair<const char*, const char*> cases[] = {
      {"bucket", "ledger"},          {"cosigned", "ledger"},
      {"root", "ledger roots"},      {"waiting", "ledger roots"},
      {"letter", "ledger inbox"},    {"holding_entry", "ledger trust"},
      {"node_card", "ledger cards"}, {"of_a_later_release", everything}};
  for (const auto& [table, expected] : cases) {
    ASSERT_THAT(a_.change(table), IsOk());
    EXPECT_EQ(stale_at(b_), expected) << table;
  }
}

TEST_F(TurnsTest, ChangesAddUpUntilATurnIsGiven) {
  ASSERT_THAT(a_.change("root"), IsOk());
  b_.clock_offset_ms = 500'000;
  ASSERT_THAT(b_.turn(), FailsWith(Code::busy));
  ASSERT_THAT(a_.change("letter"), IsOk());
  b_.clock_offset_ms = 0;
  EXPECT_EQ(stale_at(b_), "ledger roots inbox");
}

TEST_F(TurnsTest, ACommandsChangeMakesEverythingStale) {
  {
    Command command(a_, primary_);
    ASSERT_THAT(note_change(command.database, command.entropy), IsOk());
  }
  EXPECT_EQ(stale_at(a_), everything);
  EXPECT_EQ(stale_at(b_), everything);
}

// Otherwise each write to it would make the others read everything again.
TEST(TopicsTest, EveryTableOfTheStoreIsKnown) {
  for (const store::Table& table : store::all_tables()) {
    EXPECT_NE(topics_of({std::string(table.name)}).value_or(0), all_topics) << table.name;
  }
}

TEST(TopicsTest, ATopicOfALaterReleaseMakesEverythingStale) {
  EXPECT_EQ(words_for(stale_after(topic_cards << 1)), everything);
}

TEST_F(TurnsTest, AUsualTurnCostsOneQueryAndOneUpdateAndTheOwnRowOnceASecond) {
  ASSERT_THAT(a_.turn(), IsOk());
  (void)a_.database().take_statements();
  const int steps = a_.disk.steps();
  pass_ms(999);
  ASSERT_THAT(a_.turn(), IsOk());
  EXPECT_THAT(a_.database().take_statements(),
              ElementsAre(StartsWith("SELECT"), StartsWith("UPDATE head")));
  pass_ms(1);
  ASSERT_THAT(a_.turn(), IsOk());
  EXPECT_THAT(a_.database().take_statements(),
              ElementsAre(StartsWith("SELECT"), StartsWith("INSERT INTO replica"),
                          StartsWith("UPDATE head")));
  EXPECT_EQ(a_.disk.steps(), steps);
}

TEST_F(TurnsTest, ATurnThatWritesCommitsOnce) {
  const int commits = a_.database().commits();
  ASSERT_THAT(a_.record(), IsOk());
  EXPECT_EQ(a_.database().commits(), commits + 1);
}

TEST_F(TurnsTest, NoTransactionBeginsOutsideOfATurn) {
  EXPECT_THAT(a_.database().begin(), FailsWith(Code::io));
}

TEST_F(TurnsTest, ATurnThatOnlyReadFailsWithItsCommit) {
  for (const auto fate : {TestConnection::Failed::lost, TestConnection::Failed::stands}) {
    ASSERT_THAT(a_.begin(), IsOk());
    a_.database().fail_commit(fate);
    EXPECT_THAT(a_.replica().end(), FailsWith(Code::ledger_unavailable));
    EXPECT_EQ(a_.refusing_fault(), wire::FaultCode::database_unavailable);
    EXPECT_FALSE(primary_.is_locked());
    EXPECT_EQ(stale_at(a_), everything);
    EXPECT_EQ(a_.refusing_fault().text(), "");
  }
}

TEST_F(TurnsTest, AfterAFailedCommitNothingMoreOfTheTurnSucceeds) {
  const auto append = [&] { return a_.append_record(); };
  ASSERT_THAT(a_.begin(), IsOk());
  ASSERT_THAT(a_.commit(append), IsOk());
  a_.database().fail_commit(TestConnection::Failed::stands);
  EXPECT_THAT(a_.commit(append), FailsWith(Code::io));
  EXPECT_THAT(a_.commit(append), FailsWith(Code::io));
  EXPECT_THAT(a_.replica().end(), FailsSaying(Code::ledger_unavailable, "standby"));
  // The record of the commit that stands is part of the ledger.
  ASSERT_THAT(a_.record(), IsOk());
  EXPECT_EQ(a_.ledger().tree().value().size, 4u);
}

TEST_F(TurnsTest, ATransactionThatIsRolledBackLeavesNoChangeAndNoSettings) {
  const auto give_up = [&]() -> Status {
    QUORATE_CHECK(a_.database().run("DELETE FROM root"));
    QUORATE_CHECK(a_.replica().set_settings(other_settings));
    return fail(Code::usage, "no");
  };
  ASSERT_THAT(a_.turn(give_up), FailsWith(Code::usage));
  EXPECT_EQ(a_.states(), (States{{"a", "serving"}, {"b", "serving"}}));
  const Turn turn = b_.turn().value();
  EXPECT_EQ(words_for(turn.stale), "ledger");
  EXPECT_EQ(turn.settings, usual_settings);
}

// The caller may destroy a key for what it reads, before it writes anything.
TEST_F(TurnsTest, NoTurnIsGivenUntilTheChangeOfAnotherIsKnownToBeDurable) {
  ASSERT_THAT(a_.change("root"), IsOk());
  b_.database().fail_commit(TestConnection::Failed::stands);
  EXPECT_THAT(b_.begin(), FailsWith(Code::ledger_unavailable));
  // Nor after a turn that failed.
  b_.database().fail_commit(TestConnection::Failed::stands);
  EXPECT_THAT(b_.begin(), FailsWith(Code::ledger_unavailable));
  EXPECT_EQ(stale_at(b_), everything);
}

TEST_F(TurnsTest, AReplicaThatHasLostTheLockInItsTurnWritesNothing) {
  ASSERT_THAT(a_.begin(), IsOk());
  a_.database().disconnect();
  ASSERT_THAT(b_.record(), IsOk());
  EXPECT_THAT(a_.commit([&] { return a_.append_record(); }), FailsWith(Code::io));
  EXPECT_THAT(a_.replica().end(), FailsWith(Code::ledger_unavailable));
  ASSERT_THAT(a_.turn(), IsOk());
  EXPECT_EQ(a_.ledger().note().value(), b_.ledger().note().value());
}

TEST_F(TurnsTest, ALockThatAnotherKeepsIsBusy) {
  ASSERT_THAT(a_.begin(), IsOk());
  EXPECT_THAT(b_.begin(), FailsWith(Code::busy));
  EXPECT_EQ(b_.refusing_fault(), wire::FaultCode::database_unavailable);
  EXPECT_EQ(b_.states().at("b"), "waiting");
  ASSERT_THAT(a_.replica().end(), IsOk());
  EXPECT_EQ(stale_at(b_), "ledger");
}

TEST_F(TurnsTest, AStepOfACeremonyMayBeSilentForLonger) {
  EXPECT_EQ(a_.database().last_patience().idle_ms, 10'000u);
  ASSERT_THAT(a_.begin(Length::ceremony), IsOk());
  ASSERT_THAT(a_.replica().end(), IsOk());
  EXPECT_EQ(a_.database().last_patience().idle_ms, 120'000u);
}

TEST_F(TurnsTest, ATurnThatReadsEverythingAgainMayBeSilentForLonger) {
  const auto idle_ms_of_a_turn = [&] {
    EXPECT_THAT(a_.turn(), IsOk());
    return a_.database().last_patience().idle_ms;
  };
  ASSERT_THAT(a_.start(), IsOk());
  EXPECT_EQ(idle_ms_of_a_turn(), 120'000u);
  EXPECT_EQ(idle_ms_of_a_turn(), 10'000u);
  a_.database().fail_commit(TestConnection::Failed::lost);
  ASSERT_THAT(a_.turn(), FailsWith(Code::ledger_unavailable));
  EXPECT_EQ(idle_ms_of_a_turn(), 120'000u);
  EXPECT_EQ(idle_ms_of_a_turn(), 10'000u);
}

TEST_F(TurnsTest, AServerThatWasOutOfReachIsUsedAgainWithoutTheOthersProofs) {
  primary_.cut_off();
  EXPECT_THAT(a_.turn(), FailsSaying(Code::ledger_unavailable, "can't be reached"));
  EXPECT_EQ(a_.refusing_fault(), wire::FaultCode::database_unavailable);
  EXPECT_EQ(a_.states(), (States{{"a", "waiting"}, {"b", "serving"}}));
  pass_ms(Replica::silent_ms);
  EXPECT_THAT(a_.turn(), FailsWith(Code::ledger_unavailable));
  EXPECT_EQ(a_.states(), (States{{"a", "waiting"}, {"b", "silent"}}));
  primary_.let_in();
  EXPECT_THAT(a_.record(), IsOk());
}

TEST_F(TurnsTest, AReloadLeavesTheOthersOutUntilTheyHaveTheSameSettings) {
  ASSERT_THAT(a_.reload(other_settings), IsOk());
  EXPECT_EQ(a_.refusing_fault().text(), "");
  const Turn turn = b_.turn().value();
  EXPECT_EQ(turn.settings, other_settings);
  EXPECT_FALSE(turn.may_set_settings);
  EXPECT_EQ(b_.refusing_fault(), wire::FaultCode::settings_differ);
  EXPECT_EQ(listed_at(primary_), (States{{"a", "serving"}, {"b", "other_settings"}}));

  b_.settings = other_settings;
  ASSERT_THAT(b_.turn(), IsOk());
  EXPECT_EQ(b_.refusing_fault().text(), "");
  EXPECT_EQ(listed_at(primary_), (States{{"a", "serving"}, {"b", "serving"}}));
}

TEST_F(TurnsTest, SettingsMayBeSetOnceNoReplicaWithTheNodesIsHeard) {
  b_.settings = other_settings;
  pass_ms(Replica::silent_ms - 1);
  EXPECT_FALSE(b_.turn().value().may_set_settings);
  pass_ms(1);
  EXPECT_TRUE(b_.turn().value().may_set_settings);
}

TEST_F(TurnsTest, AReplicaThatHasHeardAnotherWithTheNodesSettingsNeverTakesOver) {
  b_.settings = other_settings;
  ASSERT_THAT(b_.start(), IsOk());
  EXPECT_FALSE(b_.turn().value().may_set_settings);
  pass_ms(1000);
  ASSERT_THAT(a_.turn(), IsOk());
  pass_ms(Replica::silent_ms);
  EXPECT_FALSE(b_.turn().value().may_set_settings);
  // A new process is alone from its start.
  ASSERT_THAT(b_.start(), IsOk());
  EXPECT_TRUE(b_.turn().value().may_set_settings);
}

TEST_F(TurnsTest, TwoReplicasThatStartWithNewSettingsDoNotWaitForEachOther) {
  a_.settings = b_.settings = other_settings;
  EXPECT_FALSE(a_.turn().value().may_set_settings);
  EXPECT_TRUE(b_.turn().value().may_set_settings);
}

TEST_F(TurnsTest, AnOutageDoesNotLetAReplicaWithOtherSettingsTakeOver) {
  b_.settings = other_settings;
  primary_.cut_off();
  pass_ms(60'000);
  ASSERT_THAT(b_.turn(), FailsWith(Code::ledger_unavailable));
  primary_.let_in();
  EXPECT_FALSE(b_.turn().value().may_set_settings);
  pass_ms(Replica::silent_ms);
  EXPECT_TRUE(b_.turn().value().may_set_settings);
}

TEST_F(TurnsTest, AClockMayBeAMinuteFromTheServers) {
  for (const std::int64_t offset_ms : {60'000, -60'000}) {
    a_.clock_offset_ms = offset_ms;
    EXPECT_THAT(a_.turn(), IsOk());
  }
  a_.clock_offset_ms = 60'001;
  EXPECT_THAT(a_.turn(), FailsSaying(Code::busy, "ahead of"));
  a_.clock_offset_ms = -60'001;
  EXPECT_THAT(a_.turn(), FailsSaying(Code::busy, "behind"));
  EXPECT_EQ(a_.refusing_fault(), wire::FaultCode::clock_off);
  EXPECT_EQ(listed_at(primary_), (States{{"a", "clock_off"}, {"b", "serving"}}));
}

TEST_F(TurnsTest, TheFastestClockDoesNotRefillABucketForTheSlowest) {
  constexpr store::Rate once{1, 60};
  constexpr std::uint64_t slow_ms = 1'700'000'000'000;
  constexpr std::uint64_t apart_ms = 2 * Replica::max_clock_difference_ms;
  const auto take = [&](Machine& machine, const char* bucket, std::uint64_t now_ms) {
    return machine.turn(
        [&] { return store::Buckets(machine.database()).take(bucket, once, now_ms); });
  };
  ASSERT_THAT(take(a_, "drained", slow_ms), IsOk());
  ASSERT_THAT(take(b_, "another", slow_ms + 59'999 + apart_ms), IsOk());
  EXPECT_EQ(store::Buckets(a_.database()).wait_ms("drained", once, slow_ms + 59'999).value(), 1u);
}

TEST_F(TurnsTest, AReplicaWithAWrongClockStillGivesItsProof) {
  a_.clock_offset_ms = 500'000;
  primary_.restart();
  ASSERT_THAT(a_.turn(), FailsWith(Code::ledger_unavailable));
  EXPECT_THAT(b_.record(), IsOk());
}

TEST_F(TurnsTest, TheKeeperIsTheFirstByNameOfThoseThatServe) {
  EXPECT_TRUE(a_.turn().value().is_keeper);
  EXPECT_FALSE(b_.turn().value().is_keeper);
  pass_ms(Replica::silent_ms);
  EXPECT_TRUE(b_.turn().value().is_keeper);
  EXPECT_TRUE(a_.turn().value().is_keeper);
  EXPECT_FALSE(b_.turn().value().is_keeper);
  a_.settings = other_settings;
  EXPECT_FALSE(a_.turn().value().is_keeper);
  EXPECT_TRUE(b_.turn().value().is_keeper);
}

TEST_F(TurnsTest, ASilentReplicaIsAWarningWithTheWayOut) {
  const std::uint64_t heard_s = a_.replica().all().back().heard_s;
  EXPECT_TRUE(a_.replica().faults().empty());
  pass_ms(Replica::silent_ms);
  ASSERT_THAT(a_.turn(), IsOk());
  const std::vector<wire::HealthFault> faults = a_.replica().faults();
  ASSERT_EQ(faults.size(), 1u);
  EXPECT_EQ(faults[0].code, wire::FaultCode::replica_down);
  EXPECT_FALSE(faults[0].refuses);
  EXPECT_THAT(faults[0].message, ::testing::HasSubstr("database accept DIR b"));
  const std::vector<wire::ReplicaHealth> expected{
      {"a", wire::ReplicaState::serving, "1.2.3", heard_s + 10, true},
      {"b", wire::ReplicaState::silent, "1.2.3", heard_s, false}};
  EXPECT_EQ(a_.replica().all(), expected);
}

TEST_F(TurnsTest, ADatabaseThatIsNotTheNodesOrWasEditedIsRefused) {
  const std::pair<const char*, const char*> cases[] = {
      {"UPDATE head SET origin = 'demo/bravo' || char(27)", "another node, demo/bravo\\x1b"},
      {"UPDATE head SET enabled = 0", "not finished"},
      {"DELETE FROM head", "`head`"},
      {"UPDATE head SET turn = -1", "`head`"},
      {"UPDATE head SET round = 9223372036854775807", "`head`"},
      {"UPDATE head SET settings = x'00'", "`head`"},
      {"INSERT INTO change VALUES (9, x'00', 0)", "`change`"},
      {"UPDATE replica SET name = 'No name'", "`replica`"},
      {"UPDATE replica SET noted = x'00'", "`replica`"},
      {"UPDATE replica SET id = x'' WHERE name = 'b'", "`replica`"},
      {"UPDATE replica SET noted = zeroblob(129 * 16)", "`replica`"},
      {"WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 128)"
       " INSERT INTO replica SELECT CAST(printf('%016d', i) AS BLOB), 'r' || i, '', process, 1, 0,"
       " proved, '', settings, 0, x'', 0 FROM n, replica WHERE name = 'a'",
       "`replica`"}};
  for (const auto& [edit, words] : cases) {
    TestServer& edited = copy_of(primary_);
    ASSERT_THAT(edited.database().run(edit), IsOk());
    a_.lead_to(edited);
    const int commits = a_.database().commits();
    EXPECT_THAT(a_.turn(), FailsSaying(Code::ledger_unavailable, words)) << edit;
    EXPECT_EQ(a_.database().commits(), commits);
    EXPECT_FALSE(edited.is_locked());
  }
  a_.lead_to(primary_);
  EXPECT_THAT(a_.record(), IsOk());
}

}  // namespace
}  // namespace quorate::replication
