#include "platform/sql/sqlite.h"

#include <sqlite3.h>

#include <cstring>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "platform/sql/planted.h"

namespace quorate::sql {
namespace {

Unexpected<Error> failed(sqlite3* database, std::string_view operation) {
  return fail(Code::io, std::string(operation) + ": " + sqlite3_errmsg(database));
}

// For its statistics SQLite takes a lock at each allocation. This works only before its first use
// in the process; too late, it is only slower.
void turn_off_statistics() {
  static const int code = sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
  static_cast<void>(code);
}

bool is_disk_failure(int code) {
  const int primary = code & 0xff;
  return primary == SQLITE_IOERR || primary == SQLITE_CORRUPT;
}

// Several times what a verdict writes.
constexpr std::uintmax_t min_free_bytes = std::uintmax_t{256} * 1024;

bool is_failed_write(int code) {
  const int primary = code & 0xff;
  return primary == SQLITE_FULL || primary == SQLITE_READONLY || code == SQLITE_IOERR_WRITE;
}

bool is_failed_sync(int code) {
  return code == SQLITE_IOERR_FSYNC || code == SQLITE_IOERR_DIR_FSYNC;
}

std::string escaped(const std::filesystem::path& file) {
  std::string uri;
  for (const char c : std::filesystem::absolute(file).string()) {
    const bool is_special = c == '?' || c == '#' || c == '%';
    uri += is_special ? "%" + to_hex(bytes_of({&c, 1})) : std::string(1, c);
  }
  return uri;
}

}  // namespace

// It belongs to its Query while that lasts, and to `idle_` between two.
class Sqlite::Prepared final : public Statement {
 public:
  Prepared(Sqlite& database, sqlite3_stmt* statement)
      : database_(&database), statement_(statement) {}
  Prepared(const Prepared&) = delete;
  Prepared& operator=(const Prepared&) = delete;
  ~Prepared() override { sqlite3_finalize(statement_); }

  Query use(Sqlite& database, Prepared*& cache_slot) {
    database_ = &database;  // another object may have prepared it: take_over()
    cache_slot_ = &cache_slot;
    return Query(*this);
  }

  void bind_blob(int parameter, ByteView blob, BindMode keeping) override {
    // A null pointer would bind NULL, and an empty blob is not NULL.
    static constexpr std::uint8_t nothing = 0;
    const void* data = blob.empty() ? &nothing : blob.data();
    const sqlite3_destructor_type how =
        keeping == BindMode::copy ? SQLITE_TRANSIENT : SQLITE_STATIC;
    QUORATE_INVARIANT(sqlite3_bind_blob64(statement_, parameter, data, blob.size(), how) ==
                      SQLITE_OK);
  }
  void bind_text(int parameter, std::string_view text) override {
    QUORATE_INVARIANT(sqlite3_bind_text64(statement_, parameter, text.data(), text.size(),
                                          SQLITE_TRANSIENT, SQLITE_UTF8) == SQLITE_OK);
  }
  void bind_integer(int parameter, std::int64_t integer) override {
    QUORATE_INVARIANT(sqlite3_bind_int64(statement_, parameter, integer) == SQLITE_OK);
  }
  void bind_null(int parameter) override {
    QUORATE_INVARIANT(sqlite3_bind_null(statement_, parameter) == SQLITE_OK);
  }

  Result<bool> step() override {
    const int code = sqlite3_step(statement_);
    if (code == SQLITE_ROW) return true;
    if (code == SQLITE_DONE) return false;
    const auto failure = failed(database_->handle_, "the node's database");
    if (is_failed_write(code))
      database_->failed_write_ = std::string("a write failed (") + sqlite3_errstr(code) + ")";
    // A large transaction begins a new log long before it is committed.
    if (is_failed_sync(code)) database_->poison(failure.value().message);
    return failure;
  }
  Status run() override {
    for (;;) {
      QUORATE_TRY(const bool has_row, step());
      if (!has_row) return Done{};
    }
  }
  Result<std::uint64_t> run_and_count() override {
    QUORATE_CHECK(run());
    return static_cast<std::uint64_t>(sqlite3_changes64(sqlite3_db_handle(statement_)));
  }
  void reset() override { sqlite3_reset(statement_); }

  ByteView view(int column) const override {
    const auto* data = static_cast<const std::uint8_t*>(sqlite3_column_blob(statement_, column));
    const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_, column));
    return data == nullptr ? ByteView() : ByteView(data, size);
  }
  std::int64_t integer(int column) const override {
    return sqlite3_column_int64(statement_, column);
  }
  bool is_null(int column) const override {
    return sqlite3_column_type(statement_, column) == SQLITE_NULL;
  }

  // Reset, so that it holds no lock; and without its parameters, which may be sealed keys.
  void release() override {
    Prepared* spare = this;
    // Otherwise it is of a generation that was left meanwhile.
    if (sqlite3_db_handle(statement_) == database_->handle_) {
      sqlite3_reset(statement_);
      sqlite3_clear_bindings(statement_);
      if (!QUORATE_SOMETIMES("database: statement dropped")) std::swap(*cache_slot_, spare);
    }
    delete spare;  // none, unless the same text was in use twice
  }

 private:
  Sqlite* database_;
  sqlite3_stmt* statement_;
  // Where the statement is cached for its next use. Invalid once the database has moved.
  Prepared** cache_slot_ = nullptr;
};

Result<std::unique_ptr<Sqlite>> Sqlite::open(const std::filesystem::path& file, Files& files) {
  return open_exactly(file, newest_generation(file, files), files);
}

Result<std::unique_ptr<Sqlite>> Sqlite::open_exactly(const std::filesystem::path& name,
                                                     const std::filesystem::path& file,
                                                     Files& files) {
  // Made by us before SQLite opens it, so that there is no moment in which others may read it.
  QUORATE_CHECK(files.create_private(file));
  turn_off_statistics();
  sqlite3* handle = nullptr;
  const std::string uri = "file:" + escaped(file) + "?psow=0";
  const int code = sqlite3_open_v2(uri.c_str(), &handle,
                                   SQLITE_OPEN_READWRITE | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX,
                                   files.sqlite_vfs());
  std::unique_ptr<Sqlite> database(new Sqlite(name, files, handle));
  if (code != SQLITE_OK) return failed(handle, "can't open " + file.string());
  sqlite3_extended_result_codes(handle, 1);
  database->watch_log();
  if (const Status configured = database->configure(); !configured) {
    return fail(Code::io, file.string() + ": " + configured.error().message);
  }
  return database;
}

Sqlite::~Sqlite() { close(); }

void Sqlite::watch_log() { sqlite3_wal_hook(handle_, on_commit, this); }

// After each commit, which stands whatever comes of this.
int Sqlite::on_commit(void* database, sqlite3* /*handle*/, const char* /*schema*/, int pages) {
  Sqlite& self = *static_cast<Sqlite*>(database);
  self.pages_in_log_ = pages;
  if (pages >= self.max_pages_in_log_) self.move_log_into_file();
  return SQLITE_OK;
}

// Where the disk is only full, the log stays as it is, and the next commit tells its length again.
void Sqlite::move_log_into_file() {
  pages_in_log_ = 0;
  const int code =
      sqlite3_wal_checkpoint_v2(handle_, "main", SQLITE_CHECKPOINT_PASSIVE, nullptr, nullptr);
  if (is_disk_failure(code))
    poison(std::string("can't checkpoint SQLite's write-ahead log: ") + sqlite3_errstr(code));
}

Status Sqlite::empty_log(int min_pages) {
  QUORATE_INVARIANT(!is_in_transaction());
  if (min_pages > 0) {
    if (poison_ || pages_in_log_ < min_pages) return Done{};
    move_log_into_file();
    return poison_ ? move() : Status(Done{});
  }
  if (poison_) return fail(Code::io, *poison_);
  // A log that was only emptied is written again from its start, and keeps what lies further on.
  const int code =
      sqlite3_wal_checkpoint_v2(handle_, "main", SQLITE_CHECKPOINT_TRUNCATE, nullptr, nullptr);
  if (code == SQLITE_OK) {
    pages_in_log_ = 0;
  } else {
    const std::string reason =
        std::string("can't checkpoint SQLite's write-ahead log: ") + sqlite3_errstr(code);
    if (!is_disk_failure(code)) return fail(Code::io, reason);
    poison(reason);
    QUORATE_CHECK(move());
  }
  for (const std::filesystem::path& older : older_generations(file_, files_)) files_.remove(older);
  return Done{};
}

Result<std::uint64_t> Sqlite::size_bytes() {
  const auto number = [this](const char* pragma) -> Result<std::uint64_t> {
    QUORATE_TRY(Query answer, query(pragma));
    QUORATE_TRY(const bool has_row, answer.step());
    return has_row ? static_cast<std::uint64_t>(answer.integer(0)) : std::uint64_t{0};
  };
  QUORATE_TRY(const std::uint64_t pages, number("PRAGMA page_count"));
  QUORATE_TRY(const std::uint64_t unused, number("PRAGMA freelist_count"));
  QUORATE_TRY(const std::uint64_t page_bytes, number("PRAGMA page_size"));
  return (pages - unused) * page_bytes;
}

std::uint64_t Sqlite::total_changes() {
  // That bug leaves no handle where the file does not open again.
  if (QUORATE_PLANTED(reopen_after_failed_sync) && handle_ == nullptr) return 0;
  return static_cast<std::uint64_t>(sqlite3_total_changes64(handle_));
}

void Sqlite::close() {
  for (const auto& [sql, statement] : idle_) delete statement;
  idle_.clear();
  recent_ = {};
  // Queries that are still in hand keep what they need of it.
  sqlite3_close_v2(handle_);
}

Status Sqlite::make_durable() {
  if (QUORATE_PLANTED(rollback_journal)) return settle("PRAGMA journal_mode=DELETE", "delete");
  if (QUORATE_PLANTED(unchecked_journal_mode)) return run("PRAGMA journal_mode=WAL");
  QUORATE_CHECK(settle("PRAGMA locking_mode=EXCLUSIVE", "exclusive"));
  QUORATE_CHECK(settle("PRAGMA journal_mode=WAL", "wal"));
  if (QUORATE_PLANTED(synchronous_normal)) return run("PRAGMA synchronous=NORMAL");
  QUORATE_CHECK(run("PRAGMA synchronous=FULL"));
  return settle("PRAGMA synchronous", "2");
}

Status Sqlite::configure() {
  QUORATE_CHECK(make_durable());
  // Nothing of ours is written to other files than this one and its log.
  QUORATE_CHECK(run("PRAGMA temp_store=MEMORY"));
  QUORATE_CHECK(settle("PRAGMA temp_store", "2"));
  // Deleted rows are overwritten: sealed blobs of ended epochs need not linger.
  QUORATE_CHECK(settle("PRAGMA secure_delete=ON", "1"));
  QUORATE_CHECK(run("PRAGMA foreign_keys=ON"));
  // SQLite's 2 MiB do not hold the inner pages of large tables, nor all that a batch may change.
  // More is slower: after a commit that has split a page, SQLite walks through its whole cache.
  QUORATE_CHECK(run("PRAGMA cache_size=-8192"));
  int powersafe = -1;
  sqlite3_file_control(handle_, "main", SQLITE_FCNTL_POWERSAFE_OVERWRITE, &powersafe);
  if (powersafe != 0)
    return fail(Code::io,
                "this SQLite library ignores psow=0 (powersafe overwrite off), which the database "
                "needs to survive a power failure");
  return Done{};
}

Status Sqlite::settle(const char* pragma, std::string_view expected) {
  QUORATE_TRY(Query answer, query(pragma));
  QUORATE_TRY(const bool has_row, answer.step());
  if (!has_row || answer.text(0) != expected) {
    return fail(Code::io, std::string(pragma) + " was answered by SQLite with " +
                              (has_row ? answer.text(0) : "nothing") +
                              "; is another process using this database?");
  }
  return Done{};
}

Result<Query> Sqlite::query(const char* sql) {
  if (poison_) return fail(Code::io, *poison_);
  if (is_in_transaction() && sqlite3_get_autocommit(handle_) != 0) {
    QUORATE_REACHED("database: transaction lost");
    return fail(Code::io,
                "SQLite rolled back the open transaction after an error: is the disk full?");
  }
  return prepare(sql);
}

Result<Query> Sqlite::prepare(const char* sql) {
  Idle::value_type*& known = recent_[reinterpret_cast<std::uintptr_t>(sql) % recent_.size()];
  if (known == nullptr || std::strcmp(known->first.c_str(), sql) != 0) {
    auto found = idle_.find(std::string_view(sql));
    if (found == idle_.end()) found = idle_.emplace(sql, nullptr).first;
    known = &*found;
  }
  Prepared*& cache_slot = known->second;
  if (cache_slot != nullptr) return std::exchange(cache_slot, nullptr)->use(*this, cache_slot);
  sqlite3_stmt* statement = nullptr;
  const int code =
      sqlite3_prepare_v3(handle_, sql, -1, SQLITE_PREPARE_PERSISTENT, &statement, nullptr);
  QUORATE_INVARIANT(code != SQLITE_ERROR && code != SQLITE_MISUSE);  // our own SQL
  if (code != SQLITE_OK) return failed(handle_, "the node's database");
  return (new Prepared(*this, statement))->use(*this, cache_slot);
}

Status Sqlite::recover() {
  if (QUORATE_PLANTED(late_commit) && sqlite3_get_autocommit(handle_) == 0) (void)commit();
  if (!poison_) return Done{};
  return move();
}

Status Sqlite::begin_transaction() {
  QUORATE_CHECK(recover());
  return run("BEGIN IMMEDIATE");
}

Status Sqlite::commit_transaction() {
  if (QUORATE_PLANTED(late_commit) && is_in_transaction()) return Done{};
  Status committed = run("COMMIT");
  if (committed) return committed;
  const int code = sqlite3_extended_errcode(handle_);
  roll_back_transaction();
  if (is_disk_failure(code)) {
    poison(committed.error().message);
    if (const Status moved = move(); !moved) return moved;
  }
  return committed;
}

Status Sqlite::after_transaction() {
  if (QUORATE_PLANTED(late_commit) && sqlite3_get_autocommit(handle_) == 0) return Done{};
  return recover();
}

std::string Sqlite::write_problem() const {
  if (poison_) return "a write to the disk failed (" + reason_ + ")";
  return disk_full_message_.empty() ? failed_write_ : disk_full_message_;
}

void Sqlite::inspect_disk() {
  std::error_code ignored;
  const Status disk_space = files_.check_capacity(
      std::filesystem::absolute(file_, ignored).parent_path(), min_free_bytes);
  disk_full_message_ = disk_space ? "" : disk_space.error().message;
  // Leaving a poisoned file copies all of it, which is no work for every second.
  if (!disk_space || poison_ || failed_write_.empty()) return;
  if (try_to_write()) failed_write_.clear();
}

// A quota or a limit on a file's size shows in no other way. With secure_delete the pages of the
// table are written although it is dropped.
Status Sqlite::try_to_write() {
  QUORATE_CHECK(begin());
  Status written = run("CREATE TABLE trial_write AS SELECT zeroblob(131072)");
  if (written) written = run("DROP TABLE trial_write");
  if (written) return commit();
  roll_back();
  return written;
}

void Sqlite::poison(const std::string& reason) {
  if (poison_) return;
  QUORATE_REACHED("database: poisoned");
  reason_ = reason;
  poison_ = "a write to the disk failed (" + reason +
            "); nothing is done until the database is copied to a new file";
  alarm(*poison_);
}

void Sqlite::alarm(std::string message) {
  problem_ = message;
  alarm_ = std::move(message);
}

void Sqlite::take_over(Sqlite& opened) {
  handle_ = std::exchange(opened.handle_, nullptr);
  idle_ = std::exchange(opened.idle_, {});
  pages_in_log_ = opened.pages_in_log_;
  watch_log();
}

Status Sqlite::move() {
  QUORATE_IF_PLANTED(reopen_after_failed_sync, return Planted::reopen(*this));
  const std::filesystem::path next = next_generation(file_, files_);
  const std::filesystem::path unnamed = next.string() + ".part";
  files_.remove(unnamed);
  const auto copy = [&]() -> Status {
    QUORATE_CHECK(files_.create_private(unnamed));
    QUORATE_TRY(Query vacuum, prepare("VACUUM INTO ?1"));
    QUORATE_CHECK(vacuum.bind(1, unnamed.string()).run());
    return files_.name_durably(unnamed, next);
  };
  if (const Status copied = copy(); !copied) {
    files_.remove(unnamed);
    return fail(Code::io, *poison_ + ", which failed: " + copied.error().message);
  }
  QUORATE_TRY(const std::unique_ptr<Sqlite> moved, open_exactly(file_, next, files_));
  close();
  take_over(*moved);
  QUORATE_REACHED("database: moved to a new generation");
  alarm("a write to the disk failed (" + reason_ + "); the database was copied, and is now in " +
        next.string() + ": check the disk");
  poison_.reset();
  failed_write_.clear();
  return Done{};
}

void Sqlite::roll_back_transaction() {
  // Fails where SQLite has rolled back by itself already, which is what we want.
  sqlite3_exec(handle_, "ROLLBACK", nullptr, nullptr, nullptr);
}

}  // namespace quorate::sql
