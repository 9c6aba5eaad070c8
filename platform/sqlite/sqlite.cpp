#include "platform/sql/database.h"

#include <sqlite3.h>

#include <cstring>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "platform/sqlite/generations.h"
#include "platform/sqlite/planted.h"

namespace quorate::store {
namespace {

tl::unexpected<Error> failed(sqlite3* database, std::string_view what) {
  return fail(Code::io, std::string(what) + ": " + sqlite3_errmsg(database));
}

// For its statistics SQLite takes a lock at each allocation. This works only before its first use
// in the process; too late, it is only slower.
void turn_off_statistics() {
  static const int code = sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
  static_cast<void>(code);
}

// A null pointer would bind NULL, and an empty blob is not NULL.
void bind_blob(sqlite3_stmt* statement, int parameter, ByteView blob,
               sqlite3_destructor_type keeping) {
  static constexpr std::uint8_t nothing = 0;
  const void* data = blob.empty() ? &nothing : blob.data();
  QUORATE_INVARIANT(sqlite3_bind_blob64(statement, parameter, data, blob.size(), keeping) ==
                    SQLITE_OK);
}

bool is_disk_failure(int code) {
  const int primary = code & 0xff;
  return primary == SQLITE_IOERR || primary == SQLITE_CORRUPT;
}

// Several times what a verdict writes.
constexpr std::uintmax_t least_room_bytes = std::uintmax_t{256} * 1024;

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

Query::~Query() {
  if (statement_ != nullptr) database_->give_back(statement_, place_);
}

Query& Query::bind(int parameter, ByteView blob) {
  bind_blob(statement_, parameter, blob, SQLITE_TRANSIENT);
  return *this;
}

Query& Query::bind_view(int parameter, ByteView blob) {
  bind_blob(statement_, parameter, blob, SQLITE_STATIC);
  return *this;
}

Query& Query::bind(int parameter, std::string_view text) {
  QUORATE_INVARIANT(sqlite3_bind_text64(statement_, parameter, text.data(), text.size(),
                                        SQLITE_TRANSIENT, SQLITE_UTF8) == SQLITE_OK);
  return *this;
}

Query& Query::bind(int parameter, std::int64_t integer) {
  QUORATE_INVARIANT(sqlite3_bind_int64(statement_, parameter, integer) == SQLITE_OK);
  return *this;
}

Query& Query::bind_null(int parameter) {
  QUORATE_INVARIANT(sqlite3_bind_null(statement_, parameter) == SQLITE_OK);
  return *this;
}

Result<bool> Query::step() {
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

Status Query::run() {
  QUORATE_TRY(const bool has_row, step());
  QUORATE_INVARIANT(!has_row);
  return Done{};
}

void Query::reset() { sqlite3_reset(statement_); }

ByteView Query::view(int column) const {
  const auto* data = static_cast<const std::uint8_t*>(sqlite3_column_blob(statement_, column));
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_, column));
  return data == nullptr ? ByteView() : ByteView(data, size);
}

Bytes Query::blob(int column) const {
  const ByteView bytes = view(column);
  return Bytes(bytes.begin(), bytes.end());
}

std::string Query::text(int column) const { return std::string(text_of(view(column))); }

std::int64_t Query::integer(int column) const { return sqlite3_column_int64(statement_, column); }

bool Query::is_null(int column) const {
  return sqlite3_column_type(statement_, column) == SQLITE_NULL;
}

Result<std::unique_ptr<Database>> Database::open(const std::filesystem::path& file, Files& files) {
  return open_exactly(file, newest_generation(file, files), files);
}

Result<std::unique_ptr<Database>> Database::open_exactly(const std::filesystem::path& name,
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
  std::unique_ptr<Database> database(new Database(name, files, handle));
  if (code != SQLITE_OK) return failed(handle, "can't open " + file.string());
  sqlite3_extended_result_codes(handle, 1);
  database->watch_log();
  if (const Status configured = database->configure(); !configured) {
    return fail(Code::io, file.string() + ": " + configured.error().message);
  }
  return database;
}

Database::~Database() { close(); }

void Database::watch_log() { sqlite3_wal_hook(handle_, on_commit, this); }

// After each commit, which stands whatever comes of this.
int Database::on_commit(void* database, sqlite3* /*handle*/, const char* /*schema*/, int pages) {
  Database& self = *static_cast<Database*>(database);
  self.pages_in_log_ = pages;
  if (pages >= self.most_pages_in_log_) self.move_log_into_file();
  return SQLITE_OK;
}

// Where the disk is only full, the log stays as it is, and the next commit tells its length again.
void Database::move_log_into_file() {
  pages_in_log_ = 0;
  const int code =
      sqlite3_wal_checkpoint_v2(handle_, "main", SQLITE_CHECKPOINT_PASSIVE, nullptr, nullptr);
  if (is_disk_failure(code)) poison(std::string("emptying the log: ") + sqlite3_errstr(code));
}

Status Database::empty_log(int least_pages) {
  QUORATE_INVARIANT(!is_open_);
  if (least_pages > 0) {
    if (poison_ || pages_in_log_ < least_pages) return Done{};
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
    const std::string why = std::string("emptying the log: ") + sqlite3_errstr(code);
    if (!is_disk_failure(code)) return fail(Code::io, why);
    poison(why);
    QUORATE_CHECK(move());
  }
  for (const std::filesystem::path& older : older_generations(file_, files_)) files_.remove(older);
  return Done{};
}

Result<std::uint64_t> Database::size_bytes() {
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

std::uint64_t Database::changes() const {
  return static_cast<std::uint64_t>(sqlite3_changes64(handle_));
}

std::uint64_t Database::total_changes() const {
  return static_cast<std::uint64_t>(sqlite3_total_changes64(handle_));
}

void Database::close() {
  for (const auto& [sql, statement] : idle_) sqlite3_finalize(statement);
  idle_.clear();
  recent_ = {};
  // Queries that are still in hand keep what they need of it.
  sqlite3_close_v2(handle_);
}

Status Database::make_durable() {
  if (QUORATE_PLANTED(rollback_journal)) return settle("PRAGMA journal_mode=DELETE", "delete");
  if (QUORATE_PLANTED(unchecked_journal_mode)) return run("PRAGMA journal_mode=WAL");
  QUORATE_CHECK(settle("PRAGMA locking_mode=EXCLUSIVE", "exclusive"));
  QUORATE_CHECK(settle("PRAGMA journal_mode=WAL", "wal"));
  if (QUORATE_PLANTED(synchronous_normal)) return run("PRAGMA synchronous=NORMAL");
  QUORATE_CHECK(run("PRAGMA synchronous=FULL"));
  return settle("PRAGMA synchronous", "2");
}

Status Database::configure() {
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
  if (powersafe != 0) return fail(Code::io, "SQLite did not take the setting psow=0");
  return Done{};
}

Status Database::settle(const char* pragma, std::string_view expected) {
  QUORATE_TRY(Query answer, query(pragma));
  QUORATE_TRY(const bool has_row, answer.step());
  if (!has_row || answer.text(0) != expected) {
    return fail(Code::io, std::string(pragma) + " was answered with " +
                              (has_row ? answer.text(0) : "nothing") +
                              "; is another process using this database?");
  }
  return Done{};
}

Result<Query> Database::query(const char* sql) {
  if (poison_) return fail(Code::io, *poison_);
  if (is_open_ && sqlite3_get_autocommit(handle_) != 0) {
    QUORATE_REACHED("database: transaction lost");
    return fail(Code::io, "the transaction was lost: is the disk full?");
  }
  return prepare(sql);
}

Result<Query> Database::prepare(const char* sql) {
  Idle::value_type*& known = recent_[reinterpret_cast<std::uintptr_t>(sql) % recent_.size()];
  if (known == nullptr || std::strcmp(known->first.c_str(), sql) != 0) {
    auto found = idle_.find(std::string_view(sql));
    if (found == idle_.end()) found = idle_.emplace(sql, nullptr).first;
    known = &*found;
  }
  sqlite3_stmt*& place = known->second;
  if (place != nullptr) return Query(*this, std::exchange(place, nullptr), place);
  sqlite3_stmt* statement = nullptr;
  const int code =
      sqlite3_prepare_v3(handle_, sql, -1, SQLITE_PREPARE_PERSISTENT, &statement, nullptr);
  QUORATE_INVARIANT(code != SQLITE_ERROR && code != SQLITE_MISUSE);  // our own SQL
  if (code != SQLITE_OK) return failed(handle_, "the node's database");
  return Query(*this, statement, place);
}

// Reset, so that it holds no lock; and without its parameters, which may be sealed keys.
void Database::give_back(sqlite3_stmt* statement, sqlite3_stmt** place) {
  if (sqlite3_db_handle(statement) != handle_) {
    sqlite3_finalize(statement);  // of a generation that was left meanwhile
    return;
  }
  sqlite3_reset(statement);
  sqlite3_clear_bindings(statement);
  if (!QUORATE_SOMETIMES("database: statement dropped")) std::swap(*place, statement);
  sqlite3_finalize(statement);  // none, unless the same text was in use twice
}

Status Database::run(const char* sql) {
  QUORATE_TRY(Query statement, query(sql));
  QUORATE_TRY(bool has_row, statement.step());
  while (has_row) {
    QUORATE_TRY(has_row, statement.step());
  }
  return Done{};
}

Status Database::recover() {
  if (QUORATE_PLANTED(late_commit) && sqlite3_get_autocommit(handle_) == 0) (void)commit();
  if (!poison_) return Done{};
  return move();
}

Status Database::begin() {
  QUORATE_CHECK(recover());
  QUORATE_CHECK(run("BEGIN IMMEDIATE"));
  is_open_ = true;
  ++begun_;
  return Done{};
}

Status Database::commit() {
  if (QUORATE_PLANTED(late_commit) && std::exchange(is_open_, false)) return Done{};
  Status committed = run("COMMIT");
  if (committed) {
    is_open_ = false;
    return recover();
  }
  const int code = sqlite3_extended_errcode(handle_);
  roll_back();
  if (is_disk_failure(code)) {
    poison(committed.error().message);
    if (const Status moved = move(); !moved) return moved;
  }
  return committed;
}

std::string Database::write_problem() const {
  if (poison_) return "a write to the disk failed (" + why_ + ")";
  return no_room_.empty() ? failed_write_ : no_room_;
}

void Database::look_at_disk() {
  std::error_code ignored;
  const Status room =
      files_.check_room(std::filesystem::absolute(file_, ignored).parent_path(), least_room_bytes);
  no_room_ = room ? "" : room.error().message;
  // Leaving a poisoned file copies all of it, which is no work for every second.
  if (!room || poison_ || failed_write_.empty()) return;
  if (try_to_write()) failed_write_.clear();
}

// A quota or a limit on a file's size shows in no other way. With secure_delete the pages of the
// table are written although it is dropped.
Status Database::try_to_write() {
  QUORATE_CHECK(begin());
  Status written = run("CREATE TABLE trial_write AS SELECT zeroblob(131072)");
  if (written) written = run("DROP TABLE trial_write");
  if (written) return commit();
  roll_back();
  return written;
}

void Database::poison(const std::string& why) {
  if (poison_) return;
  QUORATE_REACHED("database: poisoned");
  why_ = why;
  poison_ = "a write to the disk failed (" + why +
            "); nothing is done until the database is copied to a new file";
  alarm(*poison_);
}

void Database::alarm(std::string what) {
  problem_ = what;
  alarm_ = std::move(what);
}

void Database::take_over(Database& opened) {
  handle_ = std::exchange(opened.handle_, nullptr);
  idle_ = std::exchange(opened.idle_, {});
  pages_in_log_ = opened.pages_in_log_;
  watch_log();
}

Status Database::move() {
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
  QUORATE_TRY(const std::unique_ptr<Database> moved, open_exactly(file_, next, files_));
  close();
  take_over(*moved);
  QUORATE_REACHED("database: moved to a new generation");
  alarm("a write to the disk failed (" + why_ + "); all was copied, and it goes on in " +
        next.string() + ": check the disk");
  poison_.reset();
  failed_write_.clear();
  return Done{};
}

void Database::roll_back() {
  ++rolled_back_;
  is_open_ = false;
  // Fails where SQLite has rolled back by itself already, which is what we want.
  sqlite3_exec(handle_, "ROLLBACK", nullptr, nullptr, nullptr);
}

}  // namespace quorate::store
