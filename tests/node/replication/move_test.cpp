#include "node/replication/move_database.h"

#include <gmock/gmock.h>

#include <fstream>
#include <iterator>

#include "node/replication/administer.h"
#include "node/store/tables.h"
#include "platform/postgres/postgres.h"
#include "platform/sql/database.h"
#include "tests/node/ledger/node_of_one.h"
#include "tests/support/postgres_server.h"
#include "tests/support/result.h"

namespace quorate::replication {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

test::PostgresServer& server_of_moves() {
  static test::PostgresServer server;
  return server;
}

std::string url_of_new_database() { return server_of_moves().new_database(); }

class Move : public ::testing::Test {
 protected:
  static constexpr const char* secret = "a text that only the node's data has";
  static constexpr const char* is_live = "can still run on node.db";
  static constexpr const char* is_barred = "no longer runs on node.db";

  Move() {
    EXPECT_THAT(node_.open(), IsOk());
    store::Transaction transaction = node_.store().begin().value();
    EXPECT_TRUE(node_.store().enter_newest_layout() && transaction.commit());
    node_.grow(2);
    node_.put_in_force("{}");
    node_.decide(1'000'002, 2'000, {secret, "alice"});
    node_.close();
    plan_.file = node_.file();
    plan_.origin = "demo/alpha";
    plan_.first = {"one", "0.2.0", folder_.path()};
    plan_.now_ms = 2'000'000;
    plan_.identity_of = [this](store::Store&) -> Result<ed25519::Point> {
      return node_.key.public_key();
    };
    plan_.write_settings = [this]() -> Status {
      if (!can_write_settings_) return fail(Code::io, "node.toml is read-only");
      has_settings_ = true;
      return Done{};
    };
    plan_.progress = [this](MoveStage stage, std::uint64_t, std::uint64_t) {
      if (stage == MoveStage::comparing && before_comparing_)
        std::exchange(before_comparing_, {})();
    };
  }

  std::unique_ptr<sql::Database> connect() const {
    auto database = postgres::open({url_, {}, folder_.path(), "move-test"}).value();
    EXPECT_THAT(database->server()->connect(), IsOk());
    return database;
  }
  Result<Moved> move() {
    plan_.is_configured = has_settings_;
    return move_to(connect(), plan_, entropy_);
  }
  void expect_refusal(Code code, const char* cause, const char* stand) {
    const Result<Moved> moved = move();
    ASSERT_THAT(moved, FailsWith(code));
    EXPECT_THAT(moved.error().message, HasSubstr(cause));
    EXPECT_THAT(moved.error().message, HasSubstr(stand));
    EXPECT_EQ(file_can_run(), std::string_view(stand) == is_live);
  }
  // Leaves a copy that is not finished.
  void fail_after_copying(const char* sql = "DELETE FROM leaf WHERE number = 1") {
    before_comparing_ = [this, sql] { EXPECT_THAT(connect()->run(sql), IsOk()); };
    expect_refusal(Code::io, "the table leaf", is_live);
    EXPECT_FALSE(copy_can_run());
  }

  bool file_can_run() const { return store::Store::open(plan_.file).has_value(); }
  bool copy_can_run() const {
    const std::optional<Origin> found = origin_of(*connect()).value();
    return found && found->is_enabled;
  }
  bool folder_has_data() const {
    for (const fs::directory_entry& entry : fs::directory_iterator(folder_.path())) {
      if (!entry.is_regular_file()) continue;
      std::ifstream in(entry.path(), std::ios::binary);
      const std::string content(std::istreambuf_iterator<char>(in), {});
      if (content.find(secret) != std::string::npos) return true;
    }
    return false;
  }
  void expect_move_of(std::uint64_t records) {
    const Result<Moved> moved = move();
    ASSERT_THAT(moved, IsOk());
    EXPECT_EQ(moved->records, records);
    EXPECT_FALSE(moved->was_done);
    EXPECT_TRUE(has_settings_);
    EXPECT_TRUE(copy_can_run());
    EXPECT_FALSE(file_can_run());
    EXPECT_FALSE(folder_has_data());
  }
  void run_on_file(std::uint64_t records) {
    ASSERT_THAT(node_.open(), IsOk());
    node_.grow(records);
    node_.close();
  }

  testing::TemporaryFolder folder_;
  testing::TemporaryFolder elsewhere_;
  testing::NodeOfOne node_{folder_ / "node.db"};
  testing::SeededEntropy entropy_{7};
  std::string url_ = url_of_new_database();
  MovePlan plan_;
  std::function<void()> before_comparing_;
  bool can_write_settings_ = true;
  bool has_settings_ = false;
};

TEST_F(Move, TakesALedgerOfSeveralPagesAlongAndMayBeRepeated) {
  run_on_file(8'200);
  ASSERT_TRUE(folder_has_data());
  expect_move_of(8'203);
  const Result<Moved> again = move();
  ASSERT_THAT(again, IsOk());
  EXPECT_TRUE(again->was_done);
  EXPECT_EQ(again->records, 8'203U);
}

TEST_F(Move, KeepsNullsEmptyValuesAndTheOrderOfRows) {
  ASSERT_THAT(node_.open(), IsOk());
  for (const char* sql : {"INSERT INTO node_card (rowid, body, signature) VALUES (9, x'01', x'')",
                          "INSERT INTO node_card (rowid, body, signature) VALUES (4, x'02', x'')",
                          "INSERT INTO root VALUES ('', x'00', x'', x'', NULL, x'')"}) {
    ASSERT_THAT(node_.store().database().run(sql), IsOk());
  }
  node_.close();
  expect_move_of(3);
  const auto database = connect();
  sql::Query card = database->query("SELECT body FROM node_card ORDER BY rowid").value();
  ASSERT_TRUE(card.step().value());
  EXPECT_EQ(card.blob(0), Bytes{2});
  sql::Query root = database->query("SELECT share_key, share FROM root").value();
  ASSERT_TRUE(root.step().value());
  EXPECT_TRUE(root.is_null(0));
  EXPECT_FALSE(root.is_null(1));
}

TEST_F(Move, LeavesNoDataInALaterGenerationOfTheFile) {
  fs::copy_file(plan_.file, folder_ / "node.db.moved-2");
  expect_move_of(3);
  EXPECT_TRUE(fs::exists(plan_.file));
}

TEST_F(Move, NoticesARowThatIsMissingChangedOrTooManyAndCopiesAfresh) {
  fail_after_copying();
  fail_after_copying("UPDATE leaf SET data = data || data WHERE number = 2");
  fail_after_copying("INSERT INTO leaf (number, data) SELECT 3, data FROM leaf WHERE number = 2");
  run_on_file(4);
  expect_move_of(7);
}

TEST_F(Move, DoesNotMoveALedgerThatWasRewritten) {
  // Beyond what opening the ledger checks.
  run_on_file(2 * ledger::Ledger::checked_at_start);
  ASSERT_THAT(node_.open(), IsOk());
  ASSERT_THAT(
      node_.store().database().run(
          "UPDATE leaf SET data = (SELECT data FROM leaf WHERE number = 0) WHERE number = 1"),
      IsOk());
  node_.close();
  expect_refusal(Code::ledger_rewritten, "", is_live);
  EXPECT_FALSE(copy_can_run());
}

TEST_F(Move, TouchesNoDatabaseThatAnotherProgramUses) {
  ASSERT_THAT(connect()->run("CREATE TABLE head (theirs bigint)"), IsOk());
  expect_refusal(Code::configuration, "is not empty", is_live);
  EXPECT_EQ(store::tables_in(*connect()).value(), std::set<std::string>{"head"});
}

TEST_F(Move, DropsNoUnfinishedCopyButItsOwn) {
  fs::copy_file(plan_.file, elsewhere_ / "node.db");
  fail_after_copying();
  plan_.file = elsewhere_ / "node.db";
  expect_refusal(Code::configuration, "another node.db", is_live);
  plan_.origin = "demo/bravo";
  expect_refusal(Code::configuration, "another node, demo/alpha", is_live);
}

TEST_F(Move, NeverPutsABackupInPlaceOfTheNodeThatHasMoved) {
  fs::copy_file(plan_.file, elsewhere_ / "node.db");
  expect_move_of(3);
  plan_.file = elsewhere_ / "node.db";
  const auto expect_backup_refused = [this] {
    const Result<Moved> moved = move();
    ASSERT_THAT(moved, FailsWith(Code::configuration));
    EXPECT_THAT(moved.error().message, HasSubstr("must never run"));
    EXPECT_THAT(moved.error().message, ::testing::Not(HasSubstr(is_live)));
  };
  plan_.first = {"two", "0.2.0", elsewhere_.path()};
  expect_backup_refused();  // by the database
  EXPECT_TRUE(copy_can_run());

  plan_.first.folder = folder_.path();
  url_ = url_of_new_database();
  expect_backup_refused();  // by the proof file
  EXPECT_TRUE(store::tables_in(*connect()).value().empty());
}

TEST_F(Move, GoesOnOnlyWithTheCopyAndTheNameThatTheFileWasBarredFor) {
  fail_after_copying();
  const std::string abandoned = std::exchange(url_, url_of_new_database());
  can_write_settings_ = false;
  expect_refusal(Code::io, "node.toml is read-only", is_barred);
  can_write_settings_ = true;

  const std::string right = std::exchange(url_, abandoned);
  expect_refusal(Code::configuration, "does not have the copy", is_barred);
  EXPECT_FALSE(copy_can_run());
  url_ = right;
  plan_.first.name = "two";
  expect_refusal(Code::configuration, "--replica one", is_barred);
  plan_.first.name = "one";
  expect_move_of(3);
}

TEST_F(Move, DoesNotEnableACopyThatLostRowsAfterTheFileWasBarred) {
  plan_.first.folder = folder_ / "absent";  // its proof file can't be written
  expect_refusal(Code::io, "", is_barred);
  plan_.first.folder = folder_.path();
  ASSERT_THAT(connect()->run("DELETE FROM text"), IsOk());
  expect_refusal(Code::io, "the table text", is_barred);
  EXPECT_FALSE(copy_can_run());
  EXPECT_TRUE(folder_has_data());
}

TEST_F(Move, DoesNotEnableADumpFromDuringAMoveThatHasEnded) {
  expect_move_of(3);
  ASSERT_THAT(connect()->run("UPDATE head SET enabled = 0"), IsOk());
  expect_refusal(Code::io, "node.db was emptied", is_barred);
  EXPECT_FALSE(copy_can_run());
}

TEST_F(Move, KeepsTheFilesDataWhereTheServerStopsSyncingMeanwhile) {
  before_comparing_ = [] { server_of_moves().set("fsync", "off"); };
  expect_refusal(Code::io, "fsync = off", is_live);
  server_of_moves().set("fsync", "on");

  const std::function<Status()> write_settings = plan_.write_settings;
  plan_.write_settings = [&] {
    server_of_moves().set("fsync", "off");
    return write_settings();
  };
  expect_refusal(Code::io, "fsync = off", is_barred);
  server_of_moves().set("fsync", "on");
  EXPECT_TRUE(folder_has_data());
}

TEST_F(Move, MakesNoFileWhereThereIsNone) {
  plan_.file = elsewhere_ / "node.db";
  EXPECT_THAT(move(), FailsWith(Code::configuration));
  EXPECT_TRUE(fs::is_empty(elsewhere_.path()));
}

}  // namespace
}  // namespace quorate::replication
