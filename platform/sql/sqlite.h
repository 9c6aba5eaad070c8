// SQLite, opened so that what was committed survives a power cut, with errors as Results. Knows no
// table of ours.
//
// After a sync that failed nobody knows what the disk holds: Linux reports it once, and then shows
// pages that it never wrote. Going on with the file loses what was committed; so does opening it
// anew. What this process still sees is all there is, and it writes that to a new file, with a new
// name (files.h), before anything else is done. Until that has worked every call fails.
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

#include "crypto/base/result.h"
#include "platform/sql/database.h"
#include "platform/sql/files.h"

struct sqlite3;

namespace quorate::sql {

class Sqlite final : public Database {
 public:
  // The newest generation of this file; creates it where there is none, with mode 0600. Fails with
  // `io`, naming the file.
  // `files` outlives the database.
  static Result<std::unique_ptr<Sqlite>> open(const std::filesystem::path& file,
                                              Files& files = real_files());
  ~Sqlite() override;
  Sqlite(const Sqlite&) = delete;
  Sqlite& operator=(const Sqlite&) = delete;

  Dialect dialect() const override { return Dialect::sqlite; }
  Files& files() const override { return files_; }
  std::filesystem::path folder() const override { return file_.parent_path(); }

  // A mistake in the SQL ends the process. A statement that fails for want of space or memory makes
  // SQLite roll back by itself: then everything fails with `io` until roll_back(), so that nothing
  // is written outside of the transaction that it belongs to.
  Result<Query> query(const char* sql) override;

  std::uint64_t total_changes() override;
  // The file may be larger: it never shrinks.
  Result<std::uint64_t> size_bytes() override;

  void postpone_emptying() override { max_pages_in_log_ = 4 * long_log_pages; }
  Status empty_log(int min_pages) override;

  // A commit that failed while writing to the disk poisons the file: then all of it is copied to a
  // new one, at once and again at each begin(), and until that has worked every call fails with
  // `io`. A full disk does not poison.
  // Where it was the emptying of the log that failed, the transaction is durable and stands, and
  // commit() fails only if the copy does: as for one whose process died before it could answer.
  Status recover() override;
  std::optional<std::string> take_alarm() override { return std::exchange(alarm_, std::nullopt); }
  std::string problem() const override { return problem_; }
  std::string write_problem() const override;
  void inspect_disk() override;

 private:
  class Prepared;
  struct Planted;  // planted.h
  Sqlite(std::filesystem::path file, Files& files, sqlite3* handle)
      : file_(std::move(file)), files_(files), handle_(handle) {}

  Status begin_transaction() override;
  Status commit_transaction() override;
  void roll_back_transaction() override;
  Status after_transaction() override;

  // Opens this very file, and sets it up.
  static Result<std::unique_ptr<Sqlite>> open_exactly(const std::filesystem::path& name,
                                                      const std::filesystem::path& file,
                                                      Files& files);
  Status settle(const char* pragma, std::string_view expected);
  Status make_durable();
  Status configure();

  Result<Query> prepare(const char* sql);
  // Takes the place of SQLite's own way to empty the log.
  void watch_log();
  static int on_commit(void* database, sqlite3* handle, const char* schema, int pages);
  void move_log_into_file();
  void close();
  // Goes on with the file that the other one has open.
  void take_over(Sqlite& opened);
  // Copies everything to the next generation, and goes on with that.
  Status move();
  Status try_to_write();
  void poison(const std::string& reason);
  void alarm(std::string message);

  std::filesystem::path file_;  // the first generation's name
  Files& files_;
  sqlite3* handle_;
  using Idle = std::map<std::string, Prepared*, std::less<>>;
  Idle idle_;  // by their text: owned, and not in use; null while they are
  // By the address of the text, which nearly always is a literal. Only a hint: texts are compared.
  std::array<Idle::value_type*, 509> recent_{};
  int pages_in_log_ = 0;
  int max_pages_in_log_ = long_log_pages;
  std::optional<std::string> poison_;
  std::string reason_;  // it was poisoned last
  std::optional<std::string> alarm_;
  std::string problem_;
  std::string disk_full_message_;
  std::string failed_write_;
};

}  // namespace quorate::sql
