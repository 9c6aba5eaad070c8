#include "node/store/store.h"

#include <algorithm>
#include <array>

#include "crypto/base/invariant.h"
#include "node/store/tables.h"
#include "platform/sql/files.h"
#include "platform/sql/sqlite.h"
#include "proto/encoding/layout.h"
#include "proto/ledger/record.h"

namespace quorate::store {
namespace {

constexpr std::int64_t layout_version = 2;
constexpr std::int64_t layout_with_epochs = 3;
// If this fact exists, with any value, a downgrade from the newest layout leads to layout 3, not 2.
constexpr std::string_view barred_fact = "needs-layout-3";
// Marks a file whose node has moved to a server. It is negative so that no future layout uses it.
constexpr std::int64_t layout_of_moved = -1;
constexpr std::string_view moved_fact = "moved-to";

// `check_tables()` compares the schemas in this file with the database byte for byte. Any edit to
// them, even of whitespace, makes the node refuse existing databases.
constexpr const char* tables = R"(
CREATE TABLE fact (name TEXT PRIMARY KEY, value BLOB NOT NULL) STRICT;
CREATE TABLE leaf (number INTEGER PRIMARY KEY, data BLOB NOT NULL) STRICT;
CREATE TABLE subtree (number INTEGER PRIMARY KEY, hash BLOB NOT NULL) STRICT;
CREATE TABLE checkpoint (number INTEGER PRIMARY KEY CHECK (number = 1), note TEXT NOT NULL) STRICT;
CREATE TABLE cosigned (
  identity BLOB PRIMARY KEY,
  origin TEXT NOT NULL,
  note TEXT NOT NULL) STRICT, WITHOUT ROWID;
CREATE TABLE verdict (
  number INTEGER PRIMARY KEY,
  request_id BLOB NOT NULL,
  person TEXT NOT NULL,
  decision INTEGER NOT NULL,
  code INTEGER NOT NULL,
  profile BLOB NOT NULL,
  revocation INTEGER NOT NULL,
  policy_file BLOB NOT NULL,
  record BLOB NOT NULL,
  signature BLOB NOT NULL,
  reason_salt BLOB NOT NULL,
  leaf INTEGER NOT NULL UNIQUE,
  lists BLOB NOT NULL,
  stands_until INTEGER NOT NULL,
  vouched BLOB NOT NULL) STRICT;
CREATE INDEX verdict_by_request ON verdict (request_id, person);
CREATE TABLE listed (
  request_id BLOB NOT NULL,
  evidence BLOB NOT NULL,
  vouched BLOB NOT NULL,
  PRIMARY KEY (request_id, evidence)) STRICT, WITHOUT ROWID;
CREATE TABLE veiled (veil BLOB PRIMARY KEY, salt BLOB NOT NULL, text BLOB NOT NULL)
  STRICT, WITHOUT ROWID;
CREATE TABLE serial (
  root_id BLOB NOT NULL,
  serial INTEGER NOT NULL,
  request_id BLOB NOT NULL,
  PRIMARY KEY (root_id, serial)) STRICT, WITHOUT ROWID;
CREATE TABLE spent (hiding BLOB PRIMARY KEY) STRICT, WITHOUT ROWID;
CREATE TABLE ceremony (
  number INTEGER PRIMARY KEY,
  id BLOB NOT NULL UNIQUE,
  proposal BLOB NOT NULL,
  root TEXT NOT NULL,
  not_after INTEGER NOT NULL,
  state INTEGER NOT NULL,
  hello BLOB NOT NULL,
  receive_keys BLOB NOT NULL,
  hellos BLOB NOT NULL,
  deal BLOB NOT NULL,
  deals BLOB NOT NULL,
  answer BLOB NOT NULL,
  record BLOB NOT NULL,
  candidate_key BLOB,
  candidate BLOB,
  confirms BLOB NOT NULL) STRICT;
CREATE INDEX ceremony_by_state ON ceremony (state, root);
CREATE TABLE root (
  name TEXT PRIMARY KEY,
  root_id BLOB NOT NULL UNIQUE,
  ceremony BLOB NOT NULL,
  record BLOB NOT NULL,
  share_key BLOB,
  share BLOB) STRICT;
)";

// `open()` also adds these tables to a database of layout 2, without changing its layout number.
constexpr const char* tables_of_epochs = R"(
CREATE TABLE consent (
  id BLOB, place INTEGER, role INTEGER NOT NULL, person TEXT NOT NULL, signature BLOB NOT NULL,
  PRIMARY KEY (id, place)) STRICT, WITHOUT ROWID;
CREATE TABLE waiting (
  id BLOB PRIMARY KEY, what TEXT NOT NULL, root TEXT NOT NULL, body BLOB NOT NULL,
  not_after INTEGER NOT NULL, rejected INTEGER NOT NULL) STRICT, WITHOUT ROWID;
CREATE TABLE mark (
  mark INTEGER, ceremony BLOB, root TEXT NOT NULL, number INTEGER NOT NULL,
  PRIMARY KEY (mark, ceremony)) STRICT, WITHOUT ROWID;
CREATE TABLE retirement (
  root_id BLOB, body BLOB, ends INTEGER NOT NULL, done INTEGER NOT NULL,
  PRIMARY KEY (root_id, body)) STRICT, WITHOUT ROWID;
CREATE TABLE seen_client (
  root_id BLOB, why INTEGER, identity BLOB, period INTEGER NOT NULL, time INTEGER NOT NULL,
  PRIMARY KEY (root_id, why, identity)) STRICT, WITHOUT ROWID;
CREATE INDEX ceremony_by_transcript ON ceremony (substr(record, -32));
)";

constexpr const char* tables_of_releases = R"(
CREATE TABLE released (
  root_id BLOB, name TEXT, content TEXT NOT NULL, since INTEGER NOT NULL,
  PRIMARY KEY (root_id, name)) STRICT, WITHOUT ROWID;
CREATE TABLE kept_statement (
  request_id BLOB PRIMARY KEY, first BLOB NOT NULL, statement BLOB NOT NULL) STRICT;
CREATE TABLE root_certificate (root_id BLOB PRIMARY KEY, certificate BLOB NOT NULL)
  STRICT, WITHOUT ROWID;
)";

constexpr const char* tables_of_x509 = R"(
CREATE TABLE server_certificate (
  root_id BLOB, name TEXT, request_id BLOB NOT NULL, valid_after INTEGER NOT NULL,
  valid_before INTEGER NOT NULL, PRIMARY KEY (root_id, name)) STRICT, WITHOUT ROWID;
CREATE INDEX server_certificate_by_end ON server_certificate (root_id, valid_before);
)";

constexpr const char* tables_of_handovers = R"(
CREATE TABLE handover (
  root_id BLOB, transcript BLOB, epoch INTEGER NOT NULL, proposal BLOB NOT NULL,
  since INTEGER NOT NULL, state INTEGER NOT NULL, PRIMARY KEY (root_id, transcript)) STRICT;
)";

// Older releases ignore these tables, so they don't prevent a downgrade.
constexpr const char* tables_of_inbox_and_cards = R"(
CREATE TABLE letter (
  id BLOB NOT NULL UNIQUE, not_after INTEGER NOT NULL, notes BLOB NOT NULL,
  request BLOB NOT NULL) STRICT;
CREATE TABLE node_card (body BLOB NOT NULL, signature BLOB NOT NULL) STRICT;
)";

// Releases without the table `mark` destroyed the token keys of ended ceremonies at their next
// start. When the table is added, this marks any such keys that may be left: the receive keys of
// confirmed, active and aborted ceremonies, and the share keys of aborted ones.
constexpr const char* mark_keys_left =
    "INSERT INTO mark SELECT 1, id, root, 0 FROM ceremony WHERE state >= 3"
    " UNION ALL SELECT 2, id, root, 0 FROM ceremony WHERE state = 5 AND candidate IS NULL";

// Splits a schema into statements, each in the exact form that SQLite stores in `sqlite_master`.
std::vector<std::string> statements(std::string_view rest) {
  std::vector<std::string> all;
  for (std::size_t end = rest.find(';'); end != std::string_view::npos; end = rest.find(';')) {
    const std::string_view statement = rest.substr(0, end);
    all.emplace_back(statement.substr(statement.find_first_not_of('\n')));
    rest.remove_prefix(end + 1);
  }
  return all;
}

constexpr std::array later_tables = {
    tables_of_releases, tables_of_x509,    tables_of_handovers, tables_of_inbox_and_cards,
    tables_of_verdicts, tables_of_serials, tables_of_texts};

// Returns true if every expected table and index exists unaltered. This is the fast path of a
// normal start, and takes one pass over the schema.
Result<bool> has_all_tables(sql::Database& database) {
  static const std::vector<std::string> expected = [] {
    std::string sql = std::string(tables) + tables_of_epochs;
    for (const char* later : later_tables) sql += later;
    std::vector<std::string> all = statements(sql);
    std::sort(all.begin(), all.end());
    return all;
  }();
  std::vector<bool> is_there(expected.size());
  QUORATE_TRY(sql::Query query, database.query("SELECT sql FROM sqlite_master"));
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return std::find(is_there.begin(), is_there.end(), false) == is_there.end();
    const std::string_view sql = text_of(query.view(0));
    const auto found = std::lower_bound(expected.begin(), expected.end(), sql);
    if (found != expected.end() && *found == sql)
      is_there[static_cast<std::size_t>(found - expected.begin())] = true;
  }
}

Status run_each(sql::Database& database, std::string_view sql) {
  for (const std::string& statement : statements(sql))
    QUORATE_CHECK(database.run(statement.c_str()));
  return Done{};
}

Unexpected<Error> has_no_tables() {
  return fail(Code::configuration,
              "the database has no tables of a node; check its name in `database`, or fill it with "
              "`quorate-node database move`");
}

}  // namespace

Transaction::~Transaction() {
  if (database_ != nullptr) database_->roll_back();
}

Status Transaction::commit() {
  QUORATE_INVARIANT(database_ != nullptr);
  sql::Database& database = *std::exchange(database_, nullptr);
  if (Status written = buckets_->write_deferred(); !written) {
    database.roll_back();
    return written;
  }
  return database.commit();
}

Store::Store(std::unique_ptr<sql::Database> database)
    : database_(std::move(database)),
      ceremonies_(*database_),
      roots_(*database_),
      verdicts_(*database_),
      buckets_(*database_) {}

Result<std::unique_ptr<Store>> Store::open(const std::filesystem::path& file, sql::Files& files) {
  QUORATE_TRY(std::unique_ptr<sql::Database> database, sql::Sqlite::open(file, files));
  std::unique_ptr<Store> store(new Store(std::move(database)));
  if (const Status created = store->create_tables(); !created) {
    return fail(created.error().code, file.string() + ": " + created.error().message);
  }
  // Older generations are database files that were abandoned after a disk failure. They are no
  // longer needed, and would retain personal data that is later erased from the current file.
  for (const std::filesystem::path& older : sql::older_generations(file, files)) {
    files.remove(older);
  }
  return store;
}

Result<std::unique_ptr<Store>> Store::open(std::unique_ptr<sql::Database> database) {
  if (sql::Server* const server = database->server()) QUORATE_CHECK(server->connect());
  std::unique_ptr<Store> store(new Store(std::move(database)));
  QUORATE_CHECK(store->check_shared());
  return store;
}

Status Store::check_shared() {
  const bool is_postgres = database_->dialect() == sql::Dialect::postgres;
  QUORATE_TRY(const std::set<std::string> table_names, tables_in(*database_));
  if (!table_names.contains(is_postgres ? postgres_layout_table : "fact")) return has_no_tables();
  QUORATE_TRY(const std::int64_t version, layout_number());
  if (version > newest_layout) {
    return fail(Code::configuration, "the database was written by a newer release (layout " +
                                         std::to_string(version) + "); run that release here, too");
  }
  if (version < (is_postgres ? newest_layout : layout_version)) {
    return fail(Code::io, "the database says that it has layout " + std::to_string(version) +
                              ", which no release wrote there; undo that change, or replace the "
                              "node; never restore it from a backup");
  }
  if (is_postgres) return check_postgres_tables(*database_);
  QUORATE_CHECK(check_tables(tables));
  QUORATE_CHECK(check_tables(tables_of_epochs));
  for (const char* sql : later_tables) QUORATE_CHECK(check_tables(sql));
  return Done{};
}

Result<std::unique_ptr<Store>> Store::create(std::unique_ptr<sql::Database> database,
                                             const ExtraSetup& also) {
  std::unique_ptr<Store> store(new Store(std::move(database)));
  sql::Database& empty = *store->database_;
  const bool is_postgres = empty.dialect() == sql::Dialect::postgres;
  if (is_postgres) QUORATE_CHECK(check_right_to_make_tables(empty));
  QUORATE_TRY(Transaction transaction, store->begin());
  if (also) QUORATE_CHECK(also(empty));
  if (is_postgres) {
    QUORATE_CHECK(run_each(empty, postgres_schema()));
    QUORATE_CHECK(empty.run("INSERT INTO layout (number) VALUES (?1)", newest_layout));
  } else {
    QUORATE_CHECK(store->add_first_tables());
    QUORATE_CHECK(add_tables_of_trust(empty));
    QUORATE_CHECK(store->enter_newest_layout());
  }
  QUORATE_CHECK(transaction.commit());
  return store;
}

Status Store::drop_tables(sql::Database& database) {
  const auto drop = [&](std::string_view name) {
    return database.run(("DROP TABLE IF EXISTS " + std::string(name)).c_str());
  };
  for (const Table& table : all_tables()) QUORATE_CHECK(drop(table.name));
  if (database.dialect() == sql::Dialect::postgres) return drop(postgres_layout_table);
  return database.run("PRAGMA user_version = 0");
}

Status Store::create_tables() {
  QUORATE_TRY(Transaction transaction, begin());
  QUORATE_TRY(const std::int64_t version, layout_number());
  if (version >= layout_version && version <= newest_layout) {
    QUORATE_TRY(const bool is_complete, has_all_tables(*database_));
    if (is_complete) return transaction.commit();
    QUORATE_CHECK(check_tables(tables));
    if (version == layout_version) QUORATE_CHECK(add_tables_of_epochs());
    QUORATE_CHECK(check_tables(tables_of_epochs));
    QUORATE_CHECK(add_later_tables());
    return transaction.commit();
  }
  if (version == layout_of_moved) {
    return fail(
        Code::configuration,
        "this node has moved to PostgreSQL, and there is no way back; if node.toml does not "
        "name that `database` yet, run the same `quorate-node database move` again");
  }
  if (version != 0) {
    return fail(Code::io, "the database was written by another release (layout " +
                              std::to_string(version) + "); run the release that wrote it");
  }
  QUORATE_CHECK(add_first_tables());
  return transaction.commit();
}

Status Store::add_first_tables() {
  QUORATE_CHECK(run_each(*database_, tables));
  QUORATE_CHECK(Buckets::create(*database_));
  QUORATE_CHECK(add_tables_of_epochs());
  QUORATE_CHECK(add_later_tables());
  return database_->run("PRAGMA user_version = 2");
}

Status Store::add_later_tables() {
  for (const char* sql : later_tables) QUORATE_CHECK(add_tables(sql));
  return Done{};
}

Status Store::add_tables_of_epochs() {
  QUORATE_TRY(const bool are_there,
              database_->has_row("SELECT 1 FROM sqlite_master WHERE name IN ('consent', 'waiting', "
                                 "'mark', 'retirement', 'seen_client', 'ceremony_by_transcript')"));
  if (are_there) return Done{};
  QUORATE_CHECK(run_each(*database_, tables_of_epochs));
  return database_->run(mark_keys_left);
}

Status Store::add_tables(std::string_view sql) {
  QUORATE_TRY(const bool any_exists,
              database_->has_row("SELECT 1 FROM sqlite_master WHERE instr(?1, 'CREATE ' || "
                                 "upper(type) || ' ' || name || ' ')",
                                 sql));
  return any_exists ? check_tables(sql) : run_each(*database_, sql);
}

Result<std::int64_t> Store::layout_number() {
  const bool is_file = database_->dialect() == sql::Dialect::sqlite;
  return database_->value_or(std::int64_t{0},
                             is_file ? "PRAGMA user_version" : "SELECT max(number) FROM layout");
}

Status Store::bar_all_releases(ByteView copy_id) {
  QUORATE_INVARIANT(database_->dialect() == sql::Dialect::sqlite);
  static_assert(layout_of_moved == -1);
  QUORATE_TRY(Transaction transaction, begin());
  QUORATE_CHECK(put_fact(moved_fact, copy_id));
  QUORATE_CHECK(database_->run("PRAGMA user_version = -1"));
  return transaction.commit();
}

Result<std::optional<Bytes>> Store::moved_to(const std::filesystem::path& file, sql::Files& files) {
  const std::filesystem::path newest = sql::newest_generation(file, files);
  const auto names = files.names_in(std::filesystem::absolute(newest).parent_path());
  if (std::ranges::count(names, newest.filename().string()) == 0) return std::optional<Bytes>();
  QUORATE_TRY(std::unique_ptr<sql::Database> database, sql::Sqlite::open(file, files));
  Store store(std::move(database));
  QUORATE_TRY(const std::int64_t version, store.layout_number());
  if (version != layout_of_moved) return std::optional<Bytes>();
  // The file's schema has not been checked, so `fact` must be shown to exist before it is queried.
  QUORATE_TRY(const std::set<std::string> table_names, tables_in(store.database()));
  if (table_names.contains("fact")) {
    QUORATE_TRY(std::optional<Bytes> copy_id, store.fact(moved_fact));
    if (copy_id) return copy_id;
  }
  return fail(
      Code::io,
      file.string() + " is damaged: its node has moved, but it does not say to which database");
}

Status Store::bar_older_releases() {
  QUORATE_TRY(const std::int64_t version, layout_number());
  if (version == newest_layout) return put_fact(barred_fact, {});
  return database_->run("PRAGMA user_version = 3");
}

Status Store::enter_newest_layout() {
  if (database_->dialect() == sql::Dialect::postgres) return Done{};
  QUORATE_TRY(const std::int64_t version, layout_number());
  if (version == layout_with_epochs) QUORATE_CHECK(put_fact(barred_fact, {}));
  return database_->run("PRAGMA user_version = 4");
}

Status Store::leave_newest_layout() {
  QUORATE_INVARIANT(database_->dialect() == sql::Dialect::sqlite);
  QUORATE_TRY(const std::optional<Bytes> is_barred, fact(barred_fact));
  return database_->run(is_barred ? "PRAGMA user_version = 3" : "PRAGMA user_version = 2");
}

// Checks that each statement of `sql` appears verbatim in `sqlite_master`, where SQLite keeps the
// definition of every table and index. The store's queries rely on exactly these definitions.
Status Store::check_tables(std::string_view sql) {
  QUORATE_TRY(sql::Query query, database_->query("SELECT 1 FROM sqlite_master WHERE sql = ?1"));
  for (const std::string& statement : statements(sql)) {
    QUORATE_TRY(const bool is_there, query.bind(1, statement).step());
    if (!is_there) {
      return fail(Code::io,
                  "a table of the database was changed or dropped outside Quorate; undo that or "
                  "replace the node, but never restore a backup; expected " +
                      statement.substr(0, statement.find('(')));
    }
    query.reset();
  }
  return Done{};
}

Result<Transaction> Store::begin() {
  QUORATE_CHECK(database_->begin());
  buckets_.hold_back();
  return Transaction(*database_, buckets_);
}

void Store::forget_transaction() {
  verdicts_.forget_transaction();
  buckets_.forget_transaction();
}

Result<std::optional<Bytes>> Store::fact(std::string_view name) {
  return database_->value<Bytes>("SELECT value FROM fact WHERE name = ?1", name);
}

Status Store::put_fact(std::string_view name, ByteView value) {
  return database_->run(
      "INSERT INTO fact (name, value) VALUES (?1, ?2) ON CONFLICT (name) DO UPDATE SET value = ?2",
      name, value);
}

Result<std::optional<std::uint64_t>> Horizon::time_ms() {
  QUORATE_TRY(const auto big_endian,
              database_.value<ByteArray<8>>("SELECT value FROM fact WHERE name = 'horizon'"));
  if (!big_endian) return std::optional<std::uint64_t>();
  QUORATE_TRY(const std::uint64_t time, encoding::Reader(*big_endian).u64("the horizon"));
  return std::optional(time);
}

Status Horizon::begin_at(std::uint64_t at_ms) {
  QUORATE_TRY(const std::optional<std::uint64_t> before, time_ms());
  // For an empty ledger `at_ms` is 0. Such a node has forgotten nothing, and needs no horizon yet.
  if (at_ms <= before.value_or(0)) return Done{};
  return put(at_ms);
}

Status Horizon::put(std::uint64_t at_ms) {
  return database_.run(
      "INSERT INTO fact (name, value) VALUES ('horizon', ?1) ON CONFLICT (name) DO UPDATE SET "
      "value = ?1",
      encoding::Writer().u64(at_ms).bytes());
}

// This reads the ledger's leaves, because rows of `answer` are pruned. The newest leaves are never
// archived, so the table `leaf` suffices.
Result<std::vector<Bytes>> newest_verdicts(Store& store, std::size_t max_records) {
  constexpr int max_leaves = 8192;
  constexpr int leaves_of_page = 256;
  QUORATE_TRY(sql::Query query,
              store.database().query("SELECT number, data FROM leaf WHERE number < ?1"
                                     " ORDER BY number DESC LIMIT ?2"));
  query.bind(2, std::int64_t{leaves_of_page});
  std::vector<Bytes> records;
  std::int64_t below = INT64_MAX;
  for (int read = 0; read < max_leaves && records.size() < max_records; ++read) {
    if (read % leaves_of_page == 0) {
      query.reset();
      query.bind(1, below);
    }
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) break;
    below = query.integer(0);
    auto leaf = ledger::decode_leaf(query.view(1));
    if (leaf && std::holds_alternative<ledger::Verdict>(leaf->record.body))
      records.push_back(std::move(leaf->record_bytes));
  }
  std::ranges::reverse(records);
  return records;
}

}  // namespace quorate::store
