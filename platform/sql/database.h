// A SQL database with errors as Results, behind one of two drivers: platform/sql, a file of this
// process alone, and platform/postgres, a server that several processes share (Server, below).
//
// A statement is written once for both, with parameters ?1, ?2. What differs silently stays out of
// it: rowids, substr() from the end, booleans as numbers, INSERT OR. PostgreSQL's tables hold
// integers as bigint and both texts and blobs as bytea, so texts sort by their bytes on either.
//
// After any call has failed within a transaction, that transaction can only be rolled back.

#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/sql/files.h"

namespace quorate::sql {

class Server;

// Our numbers are unsigned, and SQL's are signed: they are bound and read bit for bit. This is for
// what must keep its order, so that "for ever" stays the latest.
inline std::int64_t as_time(std::uint64_t value) {
  return static_cast<std::int64_t>(std::min<std::uint64_t>(value, INT64_MAX));
}

// A column that has a fixed size, or was written by nobody of us.
template <std::size_t n>
Result<ByteArray<n>> exactly(ByteView bytes) {
  if (bytes.size() != n)
    return fail(Code::io, "a row of the node's database has a wrong size: the database is damaged");
  ByteArray<n> out;
  std::ranges::copy(bytes, out.begin());
  return out;
}

template <typename T>
concept Number = std::is_integral_v<T> || std::is_enum_v<T>;

// A driver's side of a Query, which describes these calls.
class Statement {
 public:
  enum class BindMode { copy, view };
  virtual void bind_blob(int parameter, ByteView blob, BindMode keeping) = 0;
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
    statement_->bind_blob(parameter, blob, Statement::BindMode::copy);
    return *this;
  }
  Query& bind(int parameter, std::string_view text) {
    statement_->bind_text(parameter, text);
    return *this;
  }
  Query& bind(int parameter, Number auto number) {
    statement_->bind_integer(parameter, static_cast<std::int64_t>(number));
    return *this;
  }
  template <typename T>
  Query& bind(int parameter, const std::optional<T>& value) {
    return value ? bind(parameter, *value) : bind_null(parameter);
  }
  // To ?1, ?2 and so on.
  template <typename... Values>
  Query& bind_all(const Values&... values) {
    [[maybe_unused]] int parameter = 0;
    (bind(++parameter, values), ...);
    return *this;
  }
  Query& bind_null(int parameter) {
    statement_->bind_null(parameter);
    return *this;
  }
  // Without a copy, which is worth it from some hundred bytes on. The bytes must stay as they are
  // until the last step() or run() with them has returned.
  Query& bind_view(int parameter, ByteView blob) {
    statement_->bind_blob(parameter, blob, Statement::BindMode::view);
    return *this;
  }
  Query& bind_view(int parameter, Bytes&& blob) = delete;

  // Whether there is a (further) row. Fails with `io`. A server sends all rows at the first step,
  // so whoever reads a table that grows does so in pages.
  Result<bool> step() { return statement_->step(); }
  // For statements whose rows nobody needs. Within a transaction a server's driver need not wait:
  // later statements see the change, and a failure shows at one of them or at the commit.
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
  template <Number T = std::uint64_t>
  T number(int column) const {
    return static_cast<T>(integer(column));
  }
  bool is_null(int column) const { return statement_->is_null(column); }

  // The first columns, into Bytes, strings, numbers, arrays of bytes, and optionals of those for
  // NULL. Fails with `io` where an array has another size.
  template <typename... Values>
  Status read(Values&... values) const {
    Status status = Done{};
    int column = 0;
    (read_column(column++, values, status), ...);
    return status;
  }

 private:
  void read_column(int column, Bytes& out, Status& /*status*/) const { out = blob(column); }
  void read_column(int column, std::string& out, Status& /*status*/) const { out = text(column); }
  template <Number T>
  void read_column(int column, T& out, Status& /*status*/) const {
    out = number<T>(column);
  }
  template <std::size_t n>
  void read_column(int column, ByteArray<n>& out, Status& status) const {
    const Result<ByteArray<n>> stored = exactly<n>(view(column));
    if (stored) out = *stored;
    if (!stored) status = Unexpected(stored.error());
  }
  template <typename T>
  void read_column(int column, std::optional<T>& out, Status& status) const {
    if (!is_null(column)) read_column(column, out.emplace(), status);
  }

  Statement* statement_;
};

// A Row whose members are the first columns, which have these types. Without any, Row is the type
// of the first column.
template <typename Row, typename... Columns>
Result<Row> row_of(const Query& query) {
  std::conditional_t<sizeof...(Columns) == 0, std::tuple<Row>, std::tuple<Columns...>> values{};
  QUORATE_CHECK(std::apply([&](auto&... fields) { return query.read(fields...); }, values));
  if constexpr (sizeof...(Columns) == 0) {
    return std::get<0>(std::move(values));
  } else {
    return std::apply([](auto&... fields) { return Row{std::move(fields)...}; }, values);
  }
}

// Takes part in every transaction of a database that several processes share. Where a call fails,
// so does begin() or commit().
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
  // Null where no other process can change the database. Otherwise what is kept in memory holds
  // only while the server's lock is held.
  virtual Server* server() { return nullptr; }

  // For those who keep files of their own beside it.
  virtual Files& files() const = 0;
  virtual std::filesystem::path folder() const = 0;

  // The SQL is ours; what fails is the disk or the server: `io`. The prepared statement is kept for
  // the next query of the same text, so no text may be made of values. Queries die before their
  // database.
  virtual Result<Query> query(const char* sql) = 0;
  // These do the same, with `values` as ?1, ?2 and so on.
  template <typename... Values>
  Result<Query> select(const char* sql, const Values&... values) {
    Result<Query> prepared = query(sql);
    if (prepared) prepared->bind_all(values...);
    return prepared;
  }
  template <typename... Values>
  Status run(const char* sql, const Values&... values) {
    QUORATE_TRY(Query prepared, select(sql, values...));
    return prepared.run();
  }
  template <typename... Values>
  Result<std::uint64_t> run_and_count(const char* sql, const Values&... values) {
    QUORATE_TRY(Query prepared, select(sql, values...));
    return prepared.run_and_count();
  }
  template <typename... Values>
  Result<bool> has_row(const char* sql, const Values&... values) {
    QUORATE_TRY(Query prepared, select(sql, values...));
    return prepared.step();
  }
  // What `read` makes of the first row, and of all.
  template <typename Row, typename... Values>
  Result<std::optional<Row>> first(Result<Row> (*read)(const Query&), const char* sql,
                                   const Values&... values) {
    QUORATE_TRY(Query prepared, select(sql, values...));
    QUORATE_TRY(const bool is_there, prepared.step());
    if (!is_there) return std::optional<Row>();
    QUORATE_TRY(Row row, read(prepared));
    return std::optional<Row>(std::in_place, std::move(row));
  }
  template <typename Row, typename... Values>
  Result<std::vector<Row>> all(Result<Row> (*read)(const Query&), const char* sql,
                               const Values&... values) {
    QUORATE_TRY(Query prepared, select(sql, values...));
    for (std::vector<Row> rows;;) {
      QUORATE_TRY(const bool is_there, prepared.step());
      if (!is_there) return rows;
      QUORATE_TRY(Row row, read(prepared));
      rows.push_back(std::move(row));
    }
  }
  // The first column of the first row. None where there is no row, or where an integer is NULL, as
  // max() of no rows is.
  template <typename T, typename... Values>
  Result<std::optional<T>> value(const char* sql, const Values&... values) {
    if constexpr (std::is_integral_v<T>) {
      QUORATE_TRY(const auto row, first(row_of<std::optional<T>>, sql, values...));
      return row.value_or(std::nullopt);
    } else {
      return first(row_of<T>, sql, values...);
    }
  }
  template <typename T, typename... Values>
  Result<T> value_or(T otherwise, const char* sql, const Values&... values) {
    QUORATE_TRY(std::optional<T> found, value<T>(sql, values...));
    return std::move(found).value_or(std::move(otherwise));
  }

  // Everything between begin() and commit() is durable when commit() succeeds. Where that fails,
  // all of it stands or nothing does, and nobody may be told of it.
  Status begin();
  Status commit();
  void roll_back();
  // Null: nobody. It outlives its use.
  void watch_commits(CommitWatch* watch) { watch_ = watch; }

  // Between begin() and commit() or roll_back().
  bool is_in_transaction() const { return is_open_; }
  // How often begin() and roll_back() were called (a commit that failed counts as the latter,
  // unless it is known to stand): for those who keep in memory what a transaction wrote.
  std::uint64_t begun() const { return begun_; }
  std::uint64_t rolled_back() const { return rolled_back_; }
  // How many rows this process inserted, changed or deleted, committed or not. Compare two
  // readings. It waits for statements that run() has not waited for.
  virtual std::uint64_t total_changes() = 0;
  // Of the data that is in use.
  virtual Result<std::uint64_t> size_bytes() = 0;

  // A commit empties SQLite's log when that has `long_log_pages`, which takes several times as long
  // as the commit itself. Who has answers waiting calls postpone_emptying() once, and empty_log()
  // after they have left. Commits then step in only at four times that length. A server sees to its
  // own log.
  static constexpr int long_log_pages = 1000;
  virtual void postpone_emptying() {}
  // If the log has at least so many pages; with 0, no deleted row stays in any file either. Not
  // within a transaction. A disk that fails here poisons the file, and this fails with `io` if the
  // copy does too.
  virtual Status empty_log(int /*min_pages*/) { return Done{}; }

  // Tries again to leave a poisoned file, as begin() does: before reading, where nothing is about
  // to be written. Does nothing where all is well.
  virtual Status recover() { return Done{}; }
  // What the operator must hear of, once: that the file was poisoned, and where its copy is.
  virtual std::optional<std::string> take_alarm() { return std::nullopt; }
  // The newest of them, as long as this database is open; empty: the disk never failed.
  virtual std::string problem() const { return {}; }
  // Why a transaction would fail now, as far as is known: the file is poisoned, a write has failed,
  // or inspect_disk() found no room. Empty: nothing is known against it.
  virtual std::string write_problem() const { return {}; }
  // Brings write_problem() up to date while nobody writes. Writes only after a write has failed, to
  // see whether that is over. Not within a transaction.
  virtual void inspect_disk() {}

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

// What a database has beside SQL where several processes share it: a connection that can be lost,
// and one lock. PostgreSQL is such a server, and the simulator plays one.
//
// The lock belongs to the connection, and outlasts commits. Only connect() and lock() make a
// connection. So once it is lost every statement fails until one of those is called, and nothing is
// ever written on a new connection in the belief that the lock is still held.

class Server {
 public:
  // Does nothing where there is a connection. Fails with the cause and the way out:
  //   configuration   a wrong password, no such database, TLS that is not verified, settings that
  //                   lose commits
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
  // settings each time. Fails as connect() does, and with `busy` where another process kept the
  // lock. Neither within a transaction nor with the lock held.
  virtual Result<Locked> lock(const Timeouts& timeouts) = 0;
  // Does nothing where it is not held. Not within a transaction.
  virtual void unlock() = 0;
  // Asks the server whether this process still has the lock. Fails with `io` where not.
  virtual Status check_lock() = 0;

  // Those in which the open transaction has inserted, changed or deleted a row.
  virtual Result<std::set<std::string>> changed_tables() = 0;

  // Until the connection ends, all queries see the database as it is now, and nothing can be
  // written. For a command that reads for long while replicas go on. Not with the lock held.
  virtual Status read_snapshot() = 0;

 protected:
  virtual ~Server() = default;
};

// Runs `write`, which returns a Status, in a transaction of its own.
template <typename Write>
Status in_transaction(Database& database, const Write& write) {
  QUORATE_CHECK(database.begin());
  if (Status written = write(); !written) {
    database.roll_back();
    return written;
  }
  return database.commit();
}

}  // namespace quorate::sql
