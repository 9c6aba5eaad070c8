#include "node/replication/move_database.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <variant>
#include <vector>

#include "crypto/base/printable.h"
#include "node/ledger/migration.h"
#include "node/replication/administer.h"
#include "node/replication/proof.h"
#include "node/store/tables.h"
#include "platform/sql/database.h"
#include "platform/sql/files.h"
#include "platform/sql/sqlite.h"
#include "platform/text/strings.h"

namespace quorate::replication {

// What a move keeps in node.db, and what it leaves of it.

// Each attempt has an id of its own, so the copy that an earlier one left in another database can
// never be taken for the one that node.db was barred for. It is noted here, durably, before the
// database hears of it. The newest 64 are kept.
Status note_attempt(store::Store& file, const CopyId& copy);
Result<bool> was_attempted(store::Store& file, const CopyId& copy);

// Of a file that is barred and closed: removes all its generations and their logs, and leaves under
// its name a barred file without data. At every moment the newest generation is a barred one, so it
// may be interrupted and repeated. Fails with `io`.
Status leave_empty(const std::filesystem::path& file, ByteView copy_id, sql::Files& files);

// All rows of a node's tables (node/store/tables.h), from its file to another database. Memory does
// not grow with the tables. The facts that the file keeps about the move itself are left out.

using RowProgress = std::function<void(std::uint64_t done, std::uint64_t all)>;

namespace {

using sql::Database;
using sql::Query;
using store::Column;
using store::Store;
using store::Table;

// The server hears nothing while the file is migrated or the archive is read. A process that is
// killed gives the lock back at once all the same.
constexpr sql::Server::Timeouts timeouts_of_move{.wait_ms = 10'000, .idle_ms = 6 * 3'600'000ULL};

constexpr const char* use_empty_database =
    ". Each node needs an empty database of its own: make one with `createdb`, and name it in --to";

constexpr std::string_view attempts_fact = "move-attempts";

constexpr std::string_view bar_fact = "moved-to";  // of Store::bar_all_releases()

// A page ends at either. One row may have a megabyte, and a server sends a page at once.
constexpr std::size_t page_rows = 8192;

constexpr std::size_t page_bytes = std::size_t{8} << 20;

using Value = std::variant<std::monostate, std::int64_t, Bytes>;

using CopiedRow = std::vector<Value>;

using Page = std::vector<CopiedRow>;

std::string names_of(std::span<const Column> columns) {
  std::string out;
  for (const Column& column : columns) out.append(out.empty() ? "" : ", ").append(column.name);
  return out;
}

// `?1, ?2`
std::string parameters_up_to(std::size_t last) {
  std::string out;
  for (std::size_t i = 1; i <= last; ++i) out += (i == 1 ? "?" : ", ?") + std::to_string(i);
  return out;
}

std::string select_of(const Table& table, const std::string& where = {}) {
  return "SELECT " + names_of(table.columns) + " FROM " + std::string(table.name) + where +
         " ORDER BY " + names_of(table.key());
}

CopiedRow row_at(const Query& query, const Table& table) {
  CopiedRow row;
  row.reserve(table.columns.size());
  for (const Column& column : table.columns) {
    const int index = static_cast<int>(row.size());
    if (query.is_null(index)) {
      row.emplace_back();
    } else if (column.type == Column::Type::integer) {
      row.emplace_back(query.integer(index));
    } else {
      row.emplace_back(query.blob(index));
    }
  }
  return row;
}

// The row's first values, one for each of `columns`.
void bind_row(Query& query, std::span<const Column> columns, const CopiedRow& row) {
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const int parameter = static_cast<int>(i) + 1;
    if (const auto* const number = std::get_if<std::int64_t>(&row[i])) {
      query.bind(parameter, *number);
    } else if (const auto* const bytes = std::get_if<Bytes>(&row[i])) {
      if (columns[i].type == Column::Type::text) {
        // An empty vector may have no address, which SQLite would take for NULL.
        query.bind(parameter, bytes->empty() ? std::string_view("") : text_of(*bytes));
      } else {
        query.bind(parameter, ByteView(*bytes));
      }
    } else {
      query.bind_null(parameter);
    }
  }
}

// Such facts stay behind.
bool is_fact_of_move(std::string_view name) { return name == attempts_fact || name == bar_fact; }

bool is_about_move(const Table& table, const CopiedRow& row) {
  const auto* const name = std::get_if<Bytes>(&row.front());
  return table.name == "fact" && name != nullptr && is_fact_of_move(text_of(*name));
}

// Empty at the end. `rows` is stepped through once, which only a file's driver does row by row.
Result<Page> next_page(Query& rows, const Table& table, bool& has_ended) {
  Page page;
  for (std::size_t bytes = 0; !has_ended && page.size() < page_rows && bytes < page_bytes;) {
    QUORATE_TRY(const bool has_row, rows.step());
    has_ended = !has_row;
    if (has_ended) break;
    CopiedRow row = row_at(rows, table);
    if (is_about_move(table, row)) continue;
    for (const Value& value : row) {
      if (const auto* const blob = std::get_if<Bytes>(&value)) bytes += blob->size();
    }
    page.push_back(std::move(row));
  }
  return page;
}

Result<std::uint64_t> count_rows(Database& file) {
  std::uint64_t all = 0;
  for (const Table& table : store::all_tables()) {
    const std::string sql = "SELECT count(*) FROM " + std::string(table.name);
    QUORATE_TRY(const std::uint64_t rows, file.value_or(std::uint64_t{0}, sql.c_str()));
    all += rows;
  }
  return all;
}

// Each table ends with an empty page.
Status for_each_page(Database& file, const RowProgress& progress,
                     const std::function<Status(const Table&, const Page&)>& on_page) {
  QUORATE_TRY(const std::uint64_t all, count_rows(file));
  std::uint64_t done = 0;
  progress(done, all);
  for (const Table& table : store::all_tables()) {
    const std::string sql = select_of(table);
    QUORATE_TRY(Query rows, file.query(sql.c_str()));
    for (bool has_ended = false;;) {
      QUORATE_TRY(const Page page, next_page(rows, table, has_ended));
      QUORATE_CHECK(on_page(table, page));
      if (page.empty()) break;
      done += page.size();
      progress(done, all);
    }
  }
  return Done{};
}

Status insert_page(Database& copy, const Table& table, const Page& page) {
  const std::string sql = "INSERT INTO " + std::string(table.name) + " (" +
                          names_of(table.columns) + ") VALUES (" +
                          parameters_up_to(table.columns.size()) + ")";
  QUORATE_TRY(Query insert, copy.query(sql.c_str()));
  for (const CopiedRow& row : page) {
    bind_row(insert, table.columns, row);
    QUORATE_CHECK(insert.run());
    insert.reset();
  }
  return Done{};
}

// Into empty tables, in many transactions of its own. Fails with `io`.
Status copy_tables(Database& file, Database& copy, const RowProgress& progress) {
  return for_each_page(file, progress, [&](const Table& table, const Page& page) -> Status {
    if (page.empty()) return Done{};
    QUORATE_CHECK(copy.begin());
    Status written = insert_page(copy, table, page);
    if (written) {
      written = copy.commit();
    } else {
      copy.roll_back();
    }
    if (written) return Done{};
    return fail(written.error().code,
                "can't copy the table " + std::string(table.name) + ": " + written.error().message);
  });
}

// Whether these are the copy's next rows. Of an empty page: whether it has no more.
Result<bool> has_page(Database& copy, const Table& table, const CopiedRow* after,
                      const Page& page) {
  const std::size_t bound = after == nullptr ? 0 : table.key_columns;
  const std::string where =
      " WHERE (" + names_of(table.key()) + ") > (" + parameters_up_to(bound) + ")";
  const std::string sql =
      select_of(table, after == nullptr ? "" : where) + " LIMIT ?" + std::to_string(bound + 1);
  QUORATE_TRY(Query rows, copy.query(sql.c_str()));
  if (after != nullptr) bind_row(rows, table.key(), *after);
  rows.bind(static_cast<int>(bound) + 1,
            static_cast<std::int64_t>(std::max<std::size_t>(page.size(), 1)));
  for (const CopiedRow& row : page) {
    QUORATE_TRY(const bool has_row, rows.step());
    if (!has_row || row_at(rows, table) != row) return false;
  }
  QUORATE_TRY(const bool has_more, rows.step());
  return !has_more;
}

// Value by value. Fails with `io`, naming the table, where a row differs, is missing or is too
// many.
Status compare_tables(Database& file, Database& copy, const RowProgress& progress) {
  CopiedRow last;  // of the table's page before; empty at its first
  return for_each_page(file, progress, [&](const Table& table, const Page& page) -> Status {
    QUORATE_TRY(const bool is_same, has_page(copy, table, last.empty() ? nullptr : &last, page));
    if (!is_same) {
      return fail(Code::io, "the table " + std::string(table.name) +
                                " in PostgreSQL is not the same as that of node.db");
    }
    last = page.empty() ? CopiedRow() : page.back();
    return Done{};
  });
}

// One call of move_to().
class Mover {
 public:
  Mover(std::unique_ptr<Database> database, const MovePlan& plan, Entropy& entropy)
      : unopened_(std::move(database)),
        database_(*unopened_),
        files_(database_.files()),
        plan_(plan),
        entropy_(entropy) {}

  Result<Moved> run() {
    QUORATE_CHECK(check_file_is_there());
    QUORATE_TRY(std::optional<Bytes> barred_for, Store::moved_to(plan_.file, files_));
    if (!barred_for) QUORATE_CHECK(check_is_no_backup());
    copy_state_ = barred_for ? CopyState::barred : CopyState::live;
    if (barred_for) {
      QUORATE_CHECK(take_up_copy(*barred_for));
    } else {
      QUORATE_TRY(barred_for, copy_and_bar());
    }
    const bool was_done = is_enabled_ && plan_.is_configured;
    if (!was_done) QUORATE_CHECK(replication::enable(database_, *ledger_, entropy_, plan_.first));
    QUORATE_TRY(const ledger::Tree tree, ledger_->tree());
    QUORATE_CHECK(plan_.write_settings());
    // The server's settings too: from here on it has the only copy.
    QUORATE_CHECK(database_.server()->check_lock());
    QUORATE_CHECK(leave_empty(plan_.file, *barred_for, files_));
    database_.server()->unlock();
    return Moved{tree.size, was_done};
  }

  // What an error adds.
  std::string recovery_hint() const {
    switch (copy_state_) {
      case CopyState::live: return "The node has not moved, and can still run on node.db";
      case CopyState::barred:
        return "The node no longer runs on node.db. Remove the cause, and run this command again "
               "with the database that the move began with";
      case CopyState::unknown: break;
    }
    return "Nothing was changed";
  }

 private:
  enum class CopyState { unknown, live, barred };

  Status check_file_is_there() const {
    const std::filesystem::path newest = sql::newest_generation(plan_.file, files_);
    const auto names = files_.names_in(std::filesystem::absolute(newest).parent_path());
    if (std::ranges::count(names, newest.filename().string()) > 0) return Done{};
    return fail(Code::configuration,
                "there is no " + plan_.file.string() +
                    " to move; give the directory of a node that runs on SQLite");
  }

  // A proof file is made only after node.db was barred. A move to an empty database must not be a
  // way to run a file from before that.
  Status check_is_no_backup() const {
    const std::optional<std::string> proof = proof_file_in(files_, plan_.first.folder);
    if (!proof) return Done{};
    return fail(Code::configuration,
                printable(*proof) +
                    " shows that this node has moved already, so this node.db is an old copy and "
                    "must never run: remove it, and set `database` in node.toml");
  }

  RowProgress progress_of(MoveStage stage) const { return std::bind_front(plan_.progress, stage); }

  // Steps 1 to 3. The file stays open throughout, which keeps the node from starting.
  Result<Bytes> copy_and_bar() {
    QUORATE_TRY(const std::unique_ptr<Store> file, Store::open(plan_.file, files_));
    QUORATE_TRY(const ed25519::Point identity, plan_.identity_of(*file));
    QUORATE_CHECK(database_.server()->lock(timeouts_of_move));
    QUORATE_TRY(const bool has_earlier_copy, holds_earlier_copy(*file));
    QUORATE_CHECK(bring_up_to_date(*file, identity));
    CopyId id{};
    entropy_.fill(id);
    QUORATE_CHECK(note_attempt(*file, id));
    const auto free_capacity = [&](Database& database) -> Status {
      if (has_earlier_copy) {
        QUORATE_CHECK(Store::drop_tables(database));
        QUORATE_CHECK(replication::drop_tables(database));
      }
      return replication::create_tables(database, plan_.origin, id);
    };
    QUORATE_TRY(copy_, Store::create(std::move(unopened_), free_capacity));
    QUORATE_CHECK(copy_tables(file->database(), database_, progress_of(MoveStage::copying)));
    QUORATE_CHECK(compare_tables(file->database(), database_, progress_of(MoveStage::comparing)));
    QUORATE_CHECK(open_ledger());
    plan_.progress(MoveStage::verifying, 0, 0);
    QUORATE_CHECK(ledger_->verify_all(progress_of(MoveStage::verifying)));
    QUORATE_CHECK(database_.server()->check_lock());
    copy_state_ = CopyState::barred;  // a commit that fails may stand
    QUORATE_CHECK(file->bar_all_releases(id));
    return Bytes(id.begin(), id.end());
  }

  // Otherwise it is empty.
  Result<bool> holds_earlier_copy(Store& file) {
    QUORATE_TRY(const std::set<std::string> tables, store::tables_in(database_));
    if (tables.empty()) return false;
    // Another program's table may be called as ours is.
    const auto found = origin_of(database_).value_or(std::nullopt);
    if (!found) {
      return fail(Code::configuration, "the database is not empty: it has the table " +
                                           printable(*tables.begin()) + use_empty_database);
    }
    if (found->origin != plan_.origin) {
      return fail(Code::configuration, "the database holds another node, " +
                                           printable(found->origin) + use_empty_database);
    }
    if (found->is_enabled) {
      copy_state_ = CopyState::unknown;
      return fail(Code::configuration,
                  "the database holds a node of this name that has moved already. If that is this "
                  "node, then this node.db is an old copy and must never run: remove it, and set "
                  "`database` in node.toml. If not, use an empty database");
    }
    QUORATE_TRY(const bool is_own, was_attempted(file, found->copy));
    if (is_own) return true;
    return fail(Code::configuration,
                std::string("the database holds an unfinished move of another node.db") +
                    use_empty_database);
  }

  // As a start of the node would.
  Status bring_up_to_date(Store& file, const ed25519::Point& identity) const {
    QUORATE_TRY(const auto ledger, ledger::Ledger::open(file.database(), plan_.origin, identity));
    QUORATE_TRY(const ledger::Tree tree, ledger->tree());
    QUORATE_TRY(const std::uint64_t latest_ms, ledger->last_record_ms());
    QUORATE_TRY(store::Transaction transaction, file.begin());
    QUORATE_CHECK(store::add_tables_of_trust(file.database()));
    QUORATE_CHECK(node::upgrade_format(file, tree.size, std::min(latest_ms, plan_.now_ms)));
    return transaction.commit();
  }

  // After step 3 of an earlier attempt.
  Status take_up_copy(const Bytes& barred_for) {
    QUORATE_TRY(const sql::Server::Locked locked, database_.server()->lock(timeouts_of_move));
    QUORATE_TRY(const std::optional<Origin> found, origin_of(database_));
    if (!found || found->origin != plan_.origin || !std::ranges::equal(found->copy, barred_for)) {
      return fail(Code::configuration,
                  "this database does not have the copy that the node has moved to; give --to the "
                  "same database as in the earlier `quorate-node database move`");
    }
    is_enabled_ = found->is_enabled;
    QUORATE_TRY(copy_, Store::open(std::move(unopened_)));
    if (!is_enabled_) QUORATE_CHECK(compare_with_barred());
    if (is_enabled_ && !plan_.is_configured) QUORATE_CHECK(check_name(locked));
    return open_ledger();
  }

  // A dump or a standby may have the copy's id, and only a part of its rows. Once the file is empty
  // the node may have signed, and no database that is still to be enabled compares equal.
  Status compare_with_barred() {
    QUORATE_TRY(const auto file, sql::Sqlite::open(plan_.file, files_));
    QUORATE_TRY(const std::set<std::string> existing, store::tables_in(*file));
    // Our SQL must not meet a file without one of its tables, and the empty one lacks some.
    for (const store::Table& table : store::all_tables()) {
      if (existing.contains(std::string(table.name))) continue;
      return fail(Code::io,
                  "node.db was emptied when the move ended, but this database is from before that. "
                  "Was the database restored, or a standby promoted?");
    }
    const Status same = compare_tables(*file, database_, progress_of(MoveStage::comparing));
    if (same) return Done{};
    return fail(same.error().code,
                same.error().message + ". Was the database restored, or a standby promoted?");
  }

  // Under a second name the first would be a replica that all wait for, and that never comes.
  Status check_name(const sql::Server::Locked& locked) {
    QUORATE_TRY(const std::vector<wire::ReplicaHealth> known,
                replication::list(database_, locked.run, locked.time_ms));
    if (known.empty() ||
        std::ranges::count(known, plan_.first.name, &wire::ReplicaHealth::name) > 0)
      return Done{};
    std::vector<std::string> names;
    names.reserve(known.size());
    for (const wire::ReplicaHealth& replica : known) names.push_back(printable(replica.name));
    return fail(Code::configuration,
                "an earlier run of this move named this folder's replica differently, not " +
                    plan_.first.name + ": add --replica " + enumerated(names, " or "));
  }

  Status open_ledger() {
    QUORATE_TRY(const ed25519::Point identity, plan_.identity_of(*copy_));
    QUORATE_TRY(ledger_, ledger::Ledger::open(database_, plan_.origin, identity));
    return Done{};
  }

  std::unique_ptr<Database> unopened_;  // until `copy_` owns it
  Database& database_;
  sql::Files& files_;
  const MovePlan& plan_;
  Entropy& entropy_;
  std::unique_ptr<Store> copy_;
  std::unique_ptr<ledger::Ledger> ledger_;  // of the copy
  CopyState copy_state_ = CopyState::unknown;
  bool is_enabled_ = false;  // by an earlier attempt
};
constexpr std::size_t id_bytes = std::tuple_size_v<CopyId>;
constexpr std::size_t max_attempts = 64;

constexpr std::array endings_of_sqlite = {"", "-wal", "-shm", "-journal"};

}  // namespace

Result<Moved> move_to(std::unique_ptr<Database> database, const MovePlan& plan, Entropy& entropy) {
  Mover mover(std::move(database), plan, entropy);
  Result<Moved> moved = mover.run();
  if (moved) return moved;
  const std::string& reason = moved.error().message;
  return fail(moved.error().code,
              reason + (reason.ends_with('?') ? " " : ". ") + mover.recovery_hint());
}

namespace fs = std::filesystem;

namespace {

Status write_barred(const fs::path& file, ByteView copy_id, sql::Files& files) {
  QUORATE_TRY(const std::unique_ptr<store::Store> empty, store::Store::open(file, files));
  QUORATE_CHECK(empty->bar_all_releases(copy_id));
  return empty->database().empty_log(0);  // the log would not follow the file to its new name
}

// Files::remove() does not say whether it did.
Status remove_all_of(const std::vector<fs::path>& databases, const fs::path& folder,
                     sql::Files& files) {
  std::set<std::string> names;
  for (const fs::path& database : databases) {
    for (const char* const ending : endings_of_sqlite)
      names.insert(database.filename().string() + ending);
  }
  for (const std::string& name : files.names_in(folder)) {
    if (names.contains(name)) files.remove(folder / name);
  }
  for (const std::string& name : files.names_in(folder)) {
    if (names.contains(name)) return fail(Code::io, "can't remove " + (folder / name).string());
  }
  return files.settle_folder(folder);
}

}  // namespace

Status note_attempt(store::Store& file, const CopyId& copy) {
  QUORATE_TRY(const std::optional<Bytes> earlier, file.fact(attempts_fact));
  Bytes ids(copy.begin(), copy.end());
  if (earlier) ids.insert(ids.end(), earlier->begin(), earlier->end());
  ids.resize(std::min(ids.size(), max_attempts * id_bytes));
  QUORATE_TRY(store::Transaction transaction, file.begin());
  QUORATE_CHECK(file.put_fact(attempts_fact, ids));
  return transaction.commit();
}

Result<bool> was_attempted(store::Store& file, const CopyId& copy) {
  QUORATE_TRY(const std::optional<Bytes>& stored, file.fact(attempts_fact));
  const ByteView ids = stored ? ByteView(*stored) : ByteView();
  for (std::size_t at = 0; at + id_bytes <= ids.size(); at += id_bytes) {
    if (std::ranges::equal(ids.subspan(at, id_bytes), copy)) return true;
  }
  return false;
}

// By way of a new generation: a file that took the old one's name at once would inherit its log.
Status leave_empty(const fs::path& file, ByteView copy_id, sql::Files& files) {
  const fs::path folder = fs::absolute(file).parent_path();
  const fs::path next = sql::next_generation(file, files);
  const fs::path unnamed = next.string() + ".part";
  QUORATE_CHECK(remove_all_of({unnamed, next}, folder, files));
  QUORATE_CHECK(write_barred(unnamed, copy_id, files));
  QUORATE_CHECK(files.name_durably(unnamed, next));
  QUORATE_CHECK(remove_all_of(sql::older_generations(file, files), folder, files));
  return files.name_durably(next, file);
}

}  // namespace quorate::replication
