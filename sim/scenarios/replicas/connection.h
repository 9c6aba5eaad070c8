// What a replica has in the place of PostgreSQL's driver: the calls of platform/sql, on a simulated
// server. As with that driver, run() within a transaction never fails: a later call does.
//
// A turn is one call of a core, and the simulator has one thread. So whatever happens during a turn
// happens in `Wiring::at`, which may cut this connection, let other replicas work, and replace
// servers.

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/audit/pull.h"
#include "platform/sql/database.h"
#include "sim/scenarios/replicas/oracle.h"
#include "sim/world/disk.h"

namespace quorate::sim::replicated {

// One simulated database server: a SQLite file on a disk of its own, one lock, and a synchronous
// standby. All its connections share that one open file. That is sound since only the
// holder of the lock has a transaction, which is rolled back before anybody else gets the lock.

inline constexpr const char* database_file = "/node.db";

class Connection;

// What a dump or a standby holds.
struct Copy {
  Disk::Snapshot disk;
  audit::Frontier ledger{};  // as far as the oracle has heard of it
};

class Instance {
 public:
  // No other instance of the run has this name. The oracle outlives it.
  Instance(Seed seed, std::string name, const Copy& copy, Oracle& oracle);
  Instance(const Instance&) = delete;
  Instance& operator=(const Instance&) = delete;
  ~Instance();

  const std::string& name() const { return name_; }
  // All that is committed.
  Copy copy() const { return {disk_.snapshot(), ledger_}; }

  // Nobody holds the lock, and the standby has everything.
  bool is_quiet() const { return is_up_ && holder_ == nullptr && !standby_; }

  // Ends all connections. Nothing that was committed is lost.
  void stop();
  void start();

  // Meanwhile each wait for the standby is cancelled: the commit is visible, and reported as
  // failed.
  void lose_standby();
  // It catches up with the next commit.
  void regain_standby() { is_standby_away_ = false; }
  // It has each commit that was reported as done.
  Copy standby() const { return standby_ ? *standby_ : copy(); }

 private:
  friend class Connection;

  void follow_ledger();

  std::string name_;
  Oracle& oracle_;
  Disk disk_;
  std::unique_ptr<sql::Database> file_;
  audit::Frontier ledger_;
  bool is_up_ = true;
  std::uint64_t starts_ = 1;
  bool is_standby_away_ = false;
  std::optional<Copy> standby_;  // none: it has everything
  std::vector<Connection*> connections_;
  Connection* holder_ = nullptr;  // of the lock
};

enum class Point {
  lock,       // before it is asked for
  statement,  // before it is sent
  commit,     // before it is sent
  committed,  // it stands. If the connection is cut here, it is reported as failed
  confirmed,  // it is reported as done, and the proof file does not have it yet
  token,      // before and after a key is made or destroyed
};

struct Wiring {
  Disk& disk;  // of the replica's machine. Once that is down, nothing more reaches the server
  std::function<Instance&()> route;  // where a new connection leads
  std::function<std::uint64_t()> server_ms;
  std::function<void(Point)> at{};
  sql::Files* files = &disk;  // for the proof file and the archive
};

class Connection final : public sql::Database, public sql::Server {
 public:
  explicit Connection(Wiring wiring);
  ~Connection() override;
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // --- the world's side

  // Rolls back, and frees the lock. The process finds out at its next call.
  void cut();
  // Calls `Wiring::at`, unless the process is looking at a row: SQLite could not keep that.
  void reach(Point point);
  bool is_connected() const { return instance_ != nullptr; }
  // After how long the server would take the lock away. None: it is not held.
  std::optional<std::uint64_t> idle_ms() const;

  // --- sql::Database

  sql::Dialect dialect() const override { return sql::Dialect::sqlite; }
  sql::Server* server() override { return this; }
  sql::Files& files() const override { return *wiring_.files; }
  std::filesystem::path folder() const override { return "/"; }
  Result<sql::Query> query(const char* sql) override;
  std::uint64_t total_changes() override { return changes_; }
  Result<std::uint64_t> size_bytes() override;

  // --- sql::Server

  Status connect() override;
  Result<Locked> lock(const Timeouts& timeouts) override;
  void unlock() override;
  Status check_lock() override;
  Result<std::set<std::string>> changed_tables() override;
  // Fails: no command that needs it is simulated.
  Status read_snapshot() override;

 private:
  class Prepared;

  Status begin_transaction() override;
  Status commit_transaction() override;
  void roll_back_transaction() override;

  bool has_lock() const { return instance_ != nullptr && instance_->holder_ == this; }
  // Fails where the connection is lost, or a statement of the open transaction has failed.
  Status check_usable();
  void note_changes(const std::string& sql, std::uint64_t rows);

  Wiring wiring_;
  Instance* instance_ = nullptr;  // null: there is no connection
  std::uint64_t connections_ = 0;
  std::uint64_t idle_ms_ = 0;
  bool has_transaction_ = false;  // at the server
  std::optional<Error> failure_;
  std::set<std::string> changed_;
  std::uint64_t changes_ = 0;
  std::vector<std::unique_ptr<Prepared>> statements_;
};

}  // namespace quorate::sim::replicated
