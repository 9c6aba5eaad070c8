// SQLite, opened so that what was committed survives a power cut, with errors as Results. Knows no
// table of ours.
//
// After a sync that failed nobody knows what the disk holds: Linux reports it once, and then shows
// pages that it never wrote. Going on with the file loses what was committed; so does opening it
// anew. What this process still sees is all there is, and it writes that to a new file, with a new
// name (generations.h), before anything else is done. Until that has worked every call fails.
//
// That holds for every sync, also for those that no statement of ours asks for: the log is emptied
// into the database after some commits, and SQLite by default drops what fails there.
//
// Durable means measured to be: write-ahead log, synchronous=FULL, exclusive locking, and no claim
// that the disk never damages a sector's neighbours (psow=0). Each setting is read back, because
// SQLite answers some of them silently with another.

#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/sql/files.h"

struct sqlite3;
struct sqlite3_stmt;

namespace quorate::store {

class Database;

// One prepared statement in use. Parameters are numbered from 1, columns from 0.
class Query {
 public:
  Query(Query&& other) noexcept
      : database_(other.database_),
        statement_(std::exchange(other.statement_, nullptr)),
        place_(other.place_) {}
  Query& operator=(Query&&) = delete;
  Query(const Query&) = delete;
  Query& operator=(const Query&) = delete;
  ~Query();

  Query& bind(int parameter, ByteView blob);
  Query& bind(int parameter, std::string_view text);
  Query& bind(int parameter, std::int64_t integer);
  Query& bind_null(int parameter);
  // Without a copy, which is worth it from some hundred bytes on. The bytes must stay as they are
  // until the last step() with them has returned.
  Query& bind_view(int parameter, ByteView blob);
  Query& bind_view(int parameter, Bytes&& blob) = delete;

  // Whether there is a (further) row. Fails with `io`.
  [[nodiscard]] Result<bool> step();
  // For statements that return no row.
  [[nodiscard]] Status run();
  // For another round with other parameters.
  void reset();

  Bytes blob(int column) const;
  // Without a copy: good until the next step() or reset(), or the end of the query.
  ByteView view(int column) const;
  std::string text(int column) const;
  std::int64_t integer(int column) const;
  bool is_null(int column) const;

 private:
  friend class Database;
  Query(Database& database, sqlite3_stmt* statement, sqlite3_stmt*& place)
      : database_(&database), statement_(statement), place_(&place) {}

  Database* database_;
  sqlite3_stmt* statement_;
  sqlite3_stmt** place_;  // where it waits for its next use; gone once the database has moved
};

class Database {
 public:
  // The newest generation of this file; creates it where there is none, with mode 0600. Fails with
  // `io`, naming the file.
  // `files` outlives the database.
  [[nodiscard]] static Result<std::unique_ptr<Database>> open(const std::filesystem::path& file,
                                                              Files& files = real_files());
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  // For those who keep files of their own beside it.
  Files& files() const { return files_; }
  std::filesystem::path folder() const { return file_.parent_path(); }

  // The SQL is ours, so a mistake in it ends the process; what fails is the disk: `io`. The
  // prepared statement is kept for the next query of the same text, so no text may be made of
  // values. Queries die before their database.
  [[nodiscard]] Result<Query> query(const char* sql);
  [[nodiscard]] Status run(const char* sql);

  // Everything between begin() and commit() becomes durable when commit() returns, or nothing does.
  // A commit that failed while writing to the disk poisons the file: then all of it is copied to a
  // new one, at once and again at each begin(), and until that has worked every call fails with
  // `io`. A full disk does not poison.
  // Where it was the emptying of the log that failed, the transaction is durable and stands, and
  // commit() fails only if the copy does: as for one whose process died before it could answer.
  [[nodiscard]] Status begin();
  [[nodiscard]] Status commit();
  void roll_back();

  // A commit empties the log when that has `long_log_pages`, which takes several times as long as
  // the commit itself. Who has answers waiting calls postpone_emptying() once, and empty_log() after
  // they have left. Commits then step in only at four times that length.
  static constexpr int long_log_pages = 1000;
  void postpone_emptying() { most_pages_in_log_ = 4 * long_log_pages; }
  // If the log has at least so many pages; with 0, no deleted row stays in any file either. Not within a
  // transaction. A disk that fails here poisons the file, and this fails with `io` if the copy does too.
  [[nodiscard]] Status empty_log(int least_pages);

  // Of the pages that are in use. The file may be larger: it never shrinks.
  [[nodiscard]] Result<std::uint64_t> size_bytes();

  // Tries again to leave a poisoned file, as begin() does: before reading, where nothing is about
  // to be written. Does nothing where all is well.
  [[nodiscard]] Status recover();

  // What the operator must hear of, once: that the file was poisoned, and where its copy is.
  std::optional<std::string> take_alarm() { return std::exchange(alarm_, std::nullopt); }
  // The newest of them, as long as this database is open; empty: the disk never failed.
  const std::string& problem() const { return problem_; }

  // Why a transaction would fail now, as far as is known: the file is poisoned, a write has failed,
  // or look_at_disk() found no room. Empty: nothing is known against it.
  std::string write_problem() const;
  // Brings write_problem() up to date while nobody writes. Writes only after a write has failed, to
  // see whether that is over. Not within a transaction.
  void look_at_disk();

  // Between begin() and commit() or roll_back(). A statement that fails for want of space or memory
  // makes SQLite roll back by itself: then everything fails with `io` until roll_back(), so that
  // nothing is written outside of the transaction that it belongs to.
  bool is_in_transaction() const { return is_open_; }
  // How often begin() and roll_back() were called (a commit that failed counts as the latter): for
  // those who keep in memory what a transaction wrote.
  std::uint64_t begun() const { return begun_; }
  std::uint64_t rolled_back() const { return rolled_back_; }
  // How many rows the last INSERT, UPDATE or DELETE changed.
  std::uint64_t changes() const;
  // The same for all of them, committed or not. Compare two readings within one transaction.
  std::uint64_t total_changes() const;

 private:
  friend class Query;
  struct Planted;  // planted.h
  Database(std::filesystem::path file, Files& files, sqlite3* handle)
      : file_(std::move(file)), files_(files), handle_(handle) {}
  // Opens this very file, and sets it up.
  [[nodiscard]] static Result<std::unique_ptr<Database>> open_exactly(
      const std::filesystem::path& name, const std::filesystem::path& file, Files& files);
  [[nodiscard]] Status settle(const char* pragma, std::string_view expected);
  [[nodiscard]] Status make_durable();
  [[nodiscard]] Status configure();

  [[nodiscard]] Result<Query> prepare(const char* sql);
  void give_back(sqlite3_stmt* statement, sqlite3_stmt** place);
  // Takes the place of SQLite's own way to empty the log.
  void watch_log();
  static int on_commit(void* database, sqlite3* handle, const char* schema, int pages);
  void move_log_into_file();
  void close();
  // Goes on with the file that the other one has open.
  void take_over(Database& opened);
  // Copies everything to the next generation, and goes on with that.
  [[nodiscard]] Status move();
  [[nodiscard]] Status try_to_write();
  void poison(const std::string& why);
  void alarm(std::string what);

  std::filesystem::path file_;  // the first generation's name
  Files& files_;
  sqlite3* handle_;
  using Idle = std::map<std::string, sqlite3_stmt*, std::less<>>;
  Idle idle_;  // by their text: prepared, and not in use; null while they are
  // By the address of the text, which nearly always is a literal. Only a hint: texts are compared.
  std::array<Idle::value_type*, 509> recent_{};
  int pages_in_log_ = 0;
  int most_pages_in_log_ = long_log_pages;
  bool is_open_ = false;
  std::uint64_t begun_ = 0;
  std::uint64_t rolled_back_ = 0;
  std::optional<std::string> poison_;
  std::string why_;  // it was poisoned last
  std::optional<std::string> alarm_;
  std::string problem_;
  std::string no_room_;
  std::string failed_write_;
};

}  // namespace quorate::store
