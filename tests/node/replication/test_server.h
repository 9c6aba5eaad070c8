// A database's server, played by one SQLite file, and a process's connection to it.

#pragma once

#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "platform/sql/database.h"
#include "platform/sql/sqlite.h"

namespace quorate::testing {

class TestConnection;

class TestServer {
 public:
  // `time_ms` is its clock, and outlives it.
  TestServer(std::filesystem::path file, const std::uint64_t& time_ms);

  // A standby that gets nothing more from now on, or a dump: another server with the same rows.
  std::unique_ptr<TestServer> copy_to(const std::filesystem::path& file);
  // The same of a whole machine, with the server running in it.
  std::unique_ptr<TestServer> snapshot_to(const std::filesystem::path& file);

  void restart();
  // All connections end, and the server goes on running.
  void cut_off();
  void let_in() { is_reachable_ = true; }

  const Bytes& run() const { return run_; }
  bool is_locked() const { return holder_ != nullptr; }
  // As an administrator has it, who takes no lock.
  sql::Database& database() { return *sqlite_; }

 private:
  friend class TestConnection;

  std::filesystem::path file_;
  const std::uint64_t& time_ms_;
  std::unique_ptr<sql::Sqlite> sqlite_;
  Bytes run_;
  std::uint64_t cuts_ = 0;
  bool is_reachable_ = true;
  const TestConnection* holder_ = nullptr;
};

class TestConnection final : public sql::Database, public sql::Server {
 public:
  // Both outlive it. `disk` is the process's own.
  TestConnection(TestServer& first, sql::Files& disk) : at_(&first), disk_(disk) {}
  ~TestConnection() override { disconnect(); }
  TestConnection(const TestConnection&) = delete;
  TestConnection& operator=(const TestConnection&) = delete;

  // The connection ends, and the next one leads there.
  void lead_to(TestServer& other);
  void disconnect();

  // After `good` more commits one fails: it is lost, or stands as after a cancelled wait for the
  // standby.
  enum class Failed { lost, stands };
  void fail_commit(Failed fate, int good = 0);

  int commits() const { return commits_; }
  const Timeouts& last_patience() const { return patience_; }
  // The SQL since the last call.
  std::vector<std::string> take_statements() { return std::exchange(statements_, {}); }

  sql::Dialect dialect() const override { return sql::Dialect::sqlite; }
  sql::Server* server() override { return this; }
  sql::Files& files() const override { return disk_; }
  std::filesystem::path folder() const override { return "node"; }
  Result<sql::Query> query(const char* sql) override;
  std::uint64_t total_changes() override { return at_->database().total_changes(); }
  Result<std::uint64_t> size_bytes() override { return at_->database().size_bytes(); }

  Status connect() override;
  Result<Locked> lock(const Timeouts& patience) override;
  void unlock() override;
  Status check_lock() override;
  // Those that a statement was to change, whether or not it has met a row.
  Result<std::set<std::string>> changed_tables() override { return changed_; }
  Status read_snapshot() override { return fail(Code::io, "this server has no snapshots"); }

 private:
  Status begin_transaction() override;
  Status commit_transaction() override;
  void roll_back_transaction() override;
  bool is_connected() const { return has_connected_ && cuts_seen_ == at_->cuts_; }

  TestServer* at_;
  sql::Files& disk_;
  bool has_connected_ = false;
  std::uint64_t cuts_seen_ = 0;
  std::uint64_t connections_ = 0;
  Timeouts patience_{};
  std::set<std::string> changed_;
  std::vector<std::string> statements_;
  int commits_ = 0;
  int failing_commit_ = 0;  // its number; 0: none
  Failed fate_ = Failed::lost;
};

}  // namespace quorate::testing
