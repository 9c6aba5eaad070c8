// A SQL database with errors as Results, behind one of two drivers: platform/sql, a file of this
// process alone, and platform/postgres, a server that several processes share (database.h).
//
// A statement is written once for both, with parameters ?1, ?2. What differs silently stays out of
// it: rowids, substr() from the end, booleans as numbers, INSERT OR. PostgreSQL's tables hold
// integers as bigint and both texts and blobs as bytea, so texts sort by their bytes on either.
//
// After any call has failed within a transaction, that transaction can only be rolled back.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/sql/files.h"

namespace quorate::store {

class Server;  // database.h

// A driver's side of a Query, which describes these calls.
class Statement {
 public:
  enum class Keeping { copy, view };
  virtual void bind_blob(int parameter, ByteView blob, Keeping keeping) = 0;
  virtual void bind_text(int parameter, std::string_view text) = 0;
  virtual void bind_integer(int parameter, std::int64_t integer) = 0;
  virtual void bind_null(int parameter) = 0;

  virtual Result<bool> step() = 0;
  virtual Status run() = 0;
  virtual Result<std::uint64_t> run_and_count() = 0;
  virtual void reset() = 0;

  virtual ByteView view(int column) const = 0;
  virtual std::int64_t integer(int column) const = 0;
  virtual bool is_null(int column) const = 0;

  // The query has ended. The driver keeps the statement for its next use, or deletes it.
  virtual void release() = 0;

 protected:
  virtual ~Statement() = default;
};

// One prepared statement in use. Parameters are numbered from 1, columns from 0.
class Query {
 public:
  explicit Query(Statement& statement) : statement_(&statement) {}
  Query(Query&& other) noexcept : statement_(std::exchange(other.statement_, nullptr)) {}
  Query& operator=(Query&&) = delete;
  Query(const Query&) = delete;
  Query& operator=(const Query&) = delete;
  ~Query() {
    if (statement_ != nullptr) statement_->release();
  }

  Query& bind(int parameter, ByteView blob) {
    statement_->bind_blob(parameter, blob, Statement::Keeping::copy);
    return *this;
  }
  Query& bind(int parameter, std::string_view text) {
    statement_->bind_text(parameter, text);
    return *this;
  }
  Query& bind(int parameter, std::int64_t integer) {
    statement_->bind_integer(parameter, integer);
    return *this;
  }
  Query& bind_null(int parameter) {
    statement_->bind_null(parameter);
    return *this;
  }
  // Without a copy, which is worth it from some hundred bytes on. The bytes must stay as they are
  // until the last step() or run() with them has returned.
  Query& bind_view(int parameter, ByteView blob) {
    statement_->bind_blob(parameter, blob, Statement::Keeping::view);
    return *this;
  }
  Query& bind_view(int parameter, Bytes&& blob) = delete;

  // Whether there is a (further) row. Fails with `io`. A server sends all rows at the first step, so
  // whoever reads a table that grows does so in pages.
  Result<bool> step() { return statement_->step(); }
  // For statements whose rows nobody needs. Within a transaction a server's driver need not wait: later
  // statements see the change, and a failure shows at one of them or at the commit.
  Status run() { return statement_->run(); }
  // The same, but it waits, and says how many rows were inserted, changed or deleted.
  Result<std::uint64_t> run_and_count() { return statement_->run_and_count(); }
  // For another round. Parameters keep their values until they are bound again.
  void reset() { statement_->reset(); }

  Bytes blob(int column) const;
  // Without a copy: good until the next step() or reset(), or the end of the query.
  ByteView view(int column) const { return statement_->view(column); }
  std::string text(int column) const;
  std::int64_t integer(int column) const { return statement_->integer(column); }  // NULL: 0
  bool is_null(int column) const { return statement_->is_null(column); }

 private:
  Statement* statement_;
};

// Takes part in every transaction of a database that several processes share. Where a call fails, so
// does begin() or commit().
class CommitWatch {
 public:
  virtual Status before_begin() = 0;
  // Within the transaction: it may write.
  virtual Status before_commit() = 0;
  // The commit stands, whatever this returns.
  virtual Status after_commit() = 0;
  // Instead of after_commit(), where the transaction may or may not stand.
  virtual void commit_failed(const Error& error) = 0;

 protected:
  virtual ~CommitWatch() = default;
};

enum class Dialect { sqlite, postgres };

class Database {
 public:
  Database() = default;
  virtual ~Database() = default;
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  virtual Dialect dialect() const = 0;
  // Null where no other process can change the database. Otherwise what is kept in memory holds only
  // while the server's lock is held.
  virtual Server* server() { return nullptr; }

  // For those who keep files of their own beside it.
  virtual Files& files() const = 0;
  virtual std::filesystem::path folder() const = 0;

  // The SQL is ours; what fails is the disk or the server: `io`. The prepared statement is kept for
  // the next query of the same text, so no text may be made of values. Queries die before their
  // database.
  virtual Result<Query> query(const char* sql) = 0;
  Status run(const char* sql);

  // Everything between begin() and commit() is durable when commit() succeeds. Where that fails, all
  // of it stands or nothing does, and nobody may be told of it.
  Status begin();
  Status commit();
  void roll_back();
  // Null: nobody. It outlives its use.
  void watch_commits(CommitWatch* watch) { watch_ = watch; }

  // Between begin() and commit() or roll_back().
  bool is_in_transaction() const { return is_open_; }
  // How often begin() and roll_back() were called (a commit that failed counts as the latter, unless
  // it is known to stand): for those who keep in memory what a transaction wrote.
  std::uint64_t begun() const { return begun_; }
  std::uint64_t rolled_back() const { return rolled_back_; }
  // How many rows this process inserted, changed or deleted, committed or not. Compare two readings.
  // It waits for statements that run() has not waited for.
  virtual std::uint64_t total_changes() = 0;
  // Of the data that is in use.
  virtual Result<std::uint64_t> size_bytes() = 0;

  // A commit empties SQLite's log when that has `long_log_pages`, which takes several times as long as
  // the commit itself. Who has answers waiting calls postpone_emptying() once, and empty_log() after
  // they have left. Commits then step in only at four times that length. A server sees to its own log.
  static constexpr int long_log_pages = 1000;
  virtual void postpone_emptying() {}
  // If the log has at least so many pages; with 0, no deleted row stays in any file either. Not within a
  // transaction. A disk that fails here poisons the file, and this fails with `io` if the copy does too.
  virtual Status empty_log(int /*least_pages*/) { return Done{}; }

  // Tries again to leave a poisoned file, as begin() does: before reading, where nothing is about
  // to be written. Does nothing where all is well.
  virtual Status recover() { return Done{}; }
  // What the operator must hear of, once: that the file was poisoned, and where its copy is.
  virtual std::optional<std::string> take_alarm() { return std::nullopt; }
  // The newest of them, as long as this database is open; empty: the disk never failed.
  virtual std::string problem() const { return {}; }
  // Why a transaction would fail now, as far as is known: the file is poisoned, a write has failed,
  // or look_at_disk() found no room. Empty: nothing is known against it.
  virtual std::string write_problem() const { return {}; }
  // Brings write_problem() up to date while nobody writes. Writes only after a write has failed, to
  // see whether that is over. Not within a transaction.
  virtual void look_at_disk() {}

 protected:
  // A driver's part of the three calls above, which do the counting and call the watch.
  virtual Status begin_transaction() = 0;
  // Leaves no transaction open, whatever it returns.
  virtual Status commit_transaction() = 0;
  virtual void roll_back_transaction() = 0;
  // After a commit that stands. If this fails, so does commit(), but it is no roll-back.
  virtual Status after_transaction() { return Done{}; }

 private:
  CommitWatch* watch_ = nullptr;
  bool is_open_ = false;
  std::uint64_t begun_ = 0;
  std::uint64_t rolled_back_ = 0;
};

// What a database has beside SQL where several processes share it: a connection that can be lost, and
// one lock. PostgreSQL is such a server, and the simulator plays one.
//
// The lock belongs to the connection, and outlasts commits. Only connect() and lock() make a
// connection. So once it is lost every statement fails until one of those is called, and nothing is
// ever written on a new connection in the belief that the lock is still held.

class Server {
 public:
  // Does nothing where there is a connection. Fails with the cause and the way out:
  //   configuration   a wrong password, no such database, TLS that is not verified, settings that lose
  //                   commits
  //   io              the server can't be reached, or is read-only
  // For a second after a failure it fails at once, in the same way.
  virtual Status connect() = 0;

  struct Timeouts {
    std::uint64_t wait_ms;  // for the lock
    std::uint64_t idle_ms;  // the server ends a connection that is silent so long with the lock
  };
  struct Locked {
    std::uint64_t connection = 0;  // higher for each new one
    // Differs after a start of the server, on a standby that was promoted, and in a restored copy.
    Bytes run;
    std::uint64_t time_ms = 0;  // the server's clock
  };
  // Connects if need be, also where the old connection turns out to be dead. Checks the server's
  // settings each time. Fails as connect() does, and with `busy` where another process kept the lock.
  // Neither within a transaction nor with the lock held.
  virtual Result<Locked> lock(const Timeouts& patience) = 0;
  // Does nothing where it is not held. Not within a transaction.
  virtual void unlock() = 0;
  // Asks the server whether this process still has the lock. Fails with `io` where not.
  virtual Status check_lock() = 0;

  // Those in which the open transaction has inserted, changed or deleted a row.
  virtual Result<std::set<std::string>> changed_tables() = 0;

  // Until the connection ends, all queries see the database as it is now, and nothing can be written.
  // For a command that reads for long while replicas go on. Not with the lock held.
  virtual Status read_snapshot() = 0;

 protected:
  virtual ~Server() = default;
};

}  // namespace quorate::store
