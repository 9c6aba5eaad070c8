#include "node/replication/rows.h"

#include <algorithm>
#include <tuple>

#include "crypto/base/plant.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/layout.h"

namespace quorate::replication {
namespace {

using sql::Database;
using sql::Query;

constexpr const char* sqlite_tables[] = {
    "CREATE TABLE head (number INTEGER PRIMARY KEY CHECK (number = 1), origin TEXT NOT NULL,"
    " copy_id BLOB NOT NULL, enabled INTEGER NOT NULL, turn INTEGER NOT NULL,"
    " settings BLOB NOT NULL, round INTEGER NOT NULL, round_id BLOB NOT NULL, run BLOB NOT NULL)"
    " STRICT",
    "CREATE TABLE replica (id BLOB PRIMARY KEY, name TEXT NOT NULL, release_name TEXT NOT NULL,"
    " process BLOB NOT NULL, starts INTEGER NOT NULL, heard INTEGER NOT NULL,"
    " proved BLOB NOT NULL, missing TEXT NOT NULL, settings BLOB NOT NULL,"
    " clock_offset INTEGER NOT NULL, noted BLOB NOT NULL, struck_off INTEGER NOT NULL)"
    " STRICT, WITHOUT ROWID",
    ("CREATE TABLE change (number INTEGER PRIMARY KEY, id BLOB NOT NULL, topics INTEGER NOT NULL)"
     " STRICT")};

constexpr const char* postgres_tables[] = {
    "CREATE TABLE head (number bigint PRIMARY KEY CHECK (number = 1), origin bytea NOT NULL,"
    " copy_id bytea NOT NULL, enabled bigint NOT NULL, turn bigint NOT NULL,"
    " settings bytea NOT NULL, round bigint NOT NULL, round_id bytea NOT NULL, run bytea NOT NULL)",
    "CREATE TABLE replica (id bytea PRIMARY KEY, name bytea NOT NULL, release_name bytea NOT NULL,"
    " process bytea NOT NULL, starts bigint NOT NULL, heard bigint NOT NULL,"
    " proved bytea NOT NULL, missing bytea NOT NULL, settings bytea NOT NULL,"
    " clock_offset bigint NOT NULL, noted bytea NOT NULL, struck_off bigint NOT NULL)",
    "CREATE TABLE change (number bigint PRIMARY KEY, id bytea NOT NULL, topics bigint NOT NULL)"};

// A replica, and as many others as its proof file has room for.
constexpr std::size_t max_row_count = 2 * wire::max_replicas + 1;
// A server sends all rows at once, so the query bounds them. It asks for one row more than may be
// there, and for one byte more of each id, hash and list of ids, so that too much is noticed.
static_assert(max_row_count == 129 && Row::max_text_length == 300);
constexpr const char* query_of_view =
    "SELECT substr(h.origin, 1, 300), substr(h.copy_id, 1, 17), h.enabled, h.turn,"
    " substr(h.settings, 1, 33), h.round, substr(h.round_id, 1, 17), substr(h.run, 1, 512),"
    " c.number, substr(c.id, 1, 17),"
    " substr(r.id, 1, 17), substr(r.name, 1, 300), substr(r.release_name, 1, 300),"
    " substr(r.process, 1, 17), r.starts, r.heard, substr(r.proved, 1, 17),"
    " substr(r.missing, 1, 300), substr(r.settings, 1, 33), r.clock_offset,"
    " substr(r.noted, 1, 2049)"
    " FROM head h"
    " LEFT JOIN (SELECT number, id FROM change ORDER BY number DESC LIMIT 1) c ON 1 = 1"
    " LEFT JOIN replica r ON r.struck_off = 0"
    " WHERE h.number = 1 LIMIT 130";
constexpr int first_of_change = 8;
constexpr int first_of_replica = 10;
// Tells whether there is a replica. Its id would not: SQLite's substr() of an empty blob is NULL.
constexpr int starts_of_replica = 14;

Unexpected<Error> damaged_table(const std::string& table) {
  return fail(Code::io, "the table `" + table +
                            "` is not as the replicas wrote it: undo what was done to it, or "
                            "replace the node; never restore its database from a backup");
}

// Reads the columns of a row one after the other, and remembers whether one made no sense.
class Columns {
 public:
  Columns(const Query& query, int first) : query_(query), next_(first) {}

  ByteView bytes() { return query_.view(next_++); }
  std::int64_t integer() { return query_.integer(next_++); }
  std::string text() {
    return printable(text_of(bytes()).substr(0, Row::max_text_length))
        .substr(0, Row::max_text_length);
  }
  // Leaves room to count on.
  std::uint64_t count() {
    const std::int64_t value = integer();
    require(value >= 0 && value < INT64_MAX / 2);
    return static_cast<std::uint64_t>(value);
  }
  template <std::size_t n>
  void fill(ByteArray<n>& out) {
    const ByteView stored = bytes();
    require(stored.size() == n);
    if (stored.size() == n) std::ranges::copy(stored, out.begin());
  }

  void require(bool holds) { are_good_ = are_good_ && holds; }
  bool are_good() const { return are_good_; }

 private:
  const Query& query_;
  int next_;
  bool are_good_ = true;
};

Result<Head> head_in(const Query& query) {
  Columns columns(query, 0);
  Head head;
  head.origin = columns.text();
  columns.fill(head.copy);
  head.is_enabled = columns.integer() == 1;
  head.commit_number = columns.count();
  columns.fill(head.settings);
  head.round.number = columns.count();
  columns.fill(head.round.id);
  append(head.run, columns.bytes());
  if (!columns.are_good()) return damaged_table("head");
  return head;
}

Result<Change> change_in(const Query& query) {
  Change change;
  if (query.is_null(first_of_change)) return change;
  Columns columns(query, first_of_change);
  change.number = columns.count();
  columns.fill(change.id);
  if (!columns.are_good()) return damaged_table("change");
  return change;
}

Result<Row> replica_in(const Query& query) {
  Columns columns(query, first_of_replica);
  Row row;
  columns.fill(row.id);
  row.name = columns.text();
  columns.require(encoding::is_name(row.name));
  row.release = columns.text();
  columns.fill(row.process);
  row.start = columns.count();
  row.last_seen_ms = columns.count();
  columns.fill(row.proved);
  row.missing = columns.text();
  columns.fill(row.settings);
  row.clock_offset_ms = columns.integer();
  ByteView noted = columns.bytes();
  for (Id id; noted.size() >= id.size(); noted = noted.subspan(id.size())) {
    std::copy_n(noted.begin(), id.size(), id.begin());
    row.noted.insert(id);
  }
  if (!columns.are_good() || !noted.empty()) return damaged_table("replica");
  return row;
}

// `replica a`, `replicas a and b`. A message has no room for dozens.
std::string replicas_named(std::vector<std::string> names) {
  constexpr std::size_t max_named = 4;
  if (names.size() > max_named + 1) {
    const std::size_t more = names.size() - max_named;
    names.resize(max_named);
    names.push_back(std::to_string(more) + " more");
  }
  return (names.size() == 1 ? "replica " : "replicas ") + enumerated(names, " and ");
}

}  // namespace

Id draw_id(Entropy& entropy) {
  Id id;
  entropy.fill(id);
  return id;
}

Row* View::find(const Id& id) {
  const auto found =
      std::find_if(rows.begin(), rows.end(), [&](auto& row) { return row.id == id; });
  return found == rows.end() ? nullptr : &*found;
}

const Row* View::find(const Id& id) const {
  const auto found =
      std::find_if(rows.begin(), rows.end(), [&](auto& row) { return row.id == id; });
  return found == rows.end() ? nullptr : &*found;
}

void View::add(Row row) {
  const auto later = std::find_if(rows.begin(), rows.end(), [&](const Row& other) {
    return std::tie(row.name, row.id) < std::tie(other.name, other.id);
  });
  rows.insert(later, std::move(row));
}

Result<bool> has_head(Database& database) {
  const char* const sql =
      database.dialect() == sql::Dialect::sqlite
          ? "SELECT name FROM sqlite_master WHERE type = 'table' AND name = 'head'"
          : "SELECT 1::bigint WHERE to_regclass('head') IS NOT NULL";
  return database.has_row(sql);
}

Status create_rows(Database& database, const std::string& origin, const Id& copy) {
  const bool is_sqlite = database.dialect() == sql::Dialect::sqlite;
  for (const char* table : is_sqlite ? sqlite_tables : postgres_tables) {
    QUORATE_CHECK(database.run(table));
  }
  return database.run(
      "INSERT INTO head (number, origin, copy_id, enabled, turn, settings, round, round_id, run) "
      "VALUES (1, ?1, ?2, 0, 0, ?3, 0, ?4, ?4)",
      origin, copy, encoding::Hash{}, Id{});
}

Status drop_rows(Database& database) {
  QUORATE_CHECK(database.run("DROP TABLE IF EXISTS change"));
  QUORATE_CHECK(database.run("DROP TABLE IF EXISTS replica"));
  return database.run("DROP TABLE IF EXISTS head");
}

Result<View> read_view(Database& database) {
  QUORATE_TRY(Query query, database.query(query_of_view));
  QUORATE_TRY(bool has_row, query.step());
  if (!has_row) return damaged_table("head");
  View view;
  QUORATE_TRY(view.head, head_in(query));
  QUORATE_TRY(view.change, change_in(query));
  while (has_row && !query.is_null(starts_of_replica)) {
    if (view.rows.size() == max_row_count) return damaged_table("replica");
    QUORATE_TRY(Row row, replica_in(query));
    view.add(std::move(row));
    QUORATE_TRY(has_row, query.step());
  }
  return view;
}

Result<bool> is_struck_off(Database& database, const Id& replica) {
  return database.has_row("SELECT id FROM replica WHERE id = ?1 AND struck_off <> 0", replica);
}

Result<bool> has_change(Database& database, const Change& change) {
  return database.has_row("SELECT id FROM change WHERE number = ?1 AND id = ?2", change.number,
                          change.id);
}

Result<Topics> topics_after(Database& database, std::uint64_t change) {
  QUORATE_TRY(const auto topic_sets,
              database.all(sql::row_of<Topics>,
                           "SELECT DISTINCT topics FROM change WHERE number > ?1", change));
  Topics topics = 0;
  for (const Topics row_topics : topic_sets) topics |= row_topics;
  return topics;
}

Status count_commit(Database& database) {
  return database.run("UPDATE head SET turn = turn + 1 WHERE number = 1");
}

Status put_enabled(Database& database) {
  return database.run("UPDATE head SET enabled = 1 WHERE number = 1");
}

Status put_settings(Database& database, const encoding::Hash& settings) {
  return database.run("UPDATE head SET settings = ?1 WHERE number = 1", settings);
}

Status put_round(Database& database, const Round& round, ByteView run) {
  return database.run("UPDATE head SET round = ?1, round_id = ?2, run = ?3 WHERE number = 1",
                      round.number, round.id, run);
}

Status put_row(Database& database, const Row& row) {
  Bytes noted;
  for (const Id& id : row.noted) append(noted, id);
  return database.run(
      "INSERT INTO replica (id, name, release_name, process, starts, heard, proved, missing, "
      "settings, clock_offset, noted, struck_off) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, "
      "?11, 0) ON CONFLICT (id) DO UPDATE SET name = ?2, release_name = ?3, process = ?4, starts = "
      "?5, heard = ?6, proved = ?7, missing = ?8, settings = ?9, clock_offset = ?10, noted = ?11",
      row.id, row.name, row.release, row.process, row.start, row.last_seen_ms, row.proved,
      row.missing, row.settings, row.clock_offset_ms, noted);
}

Status put_struck_off(Database& database, const Id& replica) {
  return database.run("UPDATE replica SET struck_off = 1 WHERE id = ?1", replica);
}

Status add_change(Database& database, const Change& change, Topics topics) {
  return database.run("INSERT INTO change (number, id, topics) VALUES (?1, ?2, ?3)", change.number,
                      change.id, topics);
}

std::optional<Refusal> refusal_of_head(const Head& head, const std::string& origin) {
  if (head.origin != origin) {
    return Refusal{
        wire::FaultCode::database_unavailable,
        {Code::ledger_unavailable, "the database belongs to another node, " + head.origin +
                                       ": point `database` in node.toml to this node's own"}};
  }
  if (!head.is_enabled) {
    return Refusal{wire::FaultCode::database_unavailable,
                   {Code::ledger_unavailable,
                    "the move to this database is not finished: run `quorate-node database move` "
                    "again, or bring back the database that the node has used since"}};
  }
  return std::nullopt;
}

std::optional<Refusal> refusal_of_all(const View& view, const Bytes& run) {
  const bool is_round_begun = view.head.round.number > 0 && view.head.run == run;
  std::vector<std::string> unproved;
  for (const Row& row : view.rows) {
    if (!row.missing.empty()) {
      return Refusal{
          wire::FaultCode::database_rolled_back,
          {Code::rolled_back,
           "the database lacks commits that replica " + row.name + " has seen: " + row.missing +
               ". The node signs nothing until the database that has them is back: "
               "return to the former primary, or restore a newer copy"}};
    }
    if (!is_round_begun || row.proved != view.head.round.id) unproved.push_back(row.name);
  }
  if (unproved.empty() || QUORATE_PLANTED(serves_before_proofs)) return std::nullopt;
  return Refusal{wire::FaultCode::proofs_missing,
                 {Code::ledger_unavailable,
                  "the database's server has been started or replaced, and the node waits for the "
                  "proof of " +
                      replicas_named(unproved) + " that no commit was lost. " +
                      start_or_strike_off(unproved)}};
}

std::vector<std::string> unaware_of(const View& view, const Id& replica) {
  std::vector<std::string> names;
  if (QUORATE_PLANTED(serves_before_proofs)) return names;
  for (const Row& row : view.rows) {
    if (row.id != replica && !row.noted.contains(replica)) names.push_back(row.name);
  }
  return names;
}

std::string start_or_strike_off(const std::vector<std::string>& names) {
  return "Check that " + replicas_named(names) +
         " can reach the database; if a replica is gone for good, run `quorate-node database "
         "accept DIR " +
         (names.size() == 1 ? names.front() : "NAME") + "`";
}

// After a failover the server's clock may be behind the times in the rows.
bool is_long_ago(std::uint64_t time_ms, std::uint64_t server_ms) {
  const auto [earlier, later] = std::minmax(time_ms, server_ms);
  return time_ms == 0 || later - earlier >= Replica::silent_ms;
}

bool is_silent(const Row& row, std::uint64_t server_ms) {
  return is_long_ago(row.last_seen_ms, server_ms);
}

bool is_clock_off(std::int64_t offset_ms) {
  constexpr auto largest = static_cast<std::int64_t>(Replica::max_clock_difference_ms);
  return offset_ms > largest || offset_ms < -largest;
}

State state_of(const Row& row, const View& view, const Bytes& run, std::uint64_t server_ms) {
  if (!row.missing.empty()) return State::halted;
  if (is_silent(row, server_ms)) return State::silent;
  if (refusal_of_all(view, run)) return State::waiting;
  if (!unaware_of(view, row.id).empty()) return State::joining;
  if (is_clock_off(row.clock_offset_ms)) return State::clock_off;
  return row.settings == view.head.settings ? State::serving : State::other_settings;
}

std::vector<wire::ReplicaHealth> replicas_in(const View& view, const Bytes& run,
                                             std::uint64_t server_ms,
                                             const std::optional<Id>& self) {
  std::vector<wire::ReplicaHealth> all;
  for (const Row& row : view.rows) {
    wire::ReplicaHealth replica{row.name, state_of(row, view, run, server_ms), row.release,
                                row.last_seen_ms / 1000, row.id == self};
    if (all.empty() || all.back().name != replica.name) {
      all.push_back(std::move(replica));
    } else if (replica.is_self || (!all.back().is_self && replica.heard_s > all.back().heard_s)) {
      all.back() = std::move(replica);
    }
  }
  return all;
}

std::optional<wire::HealthFault> warning_about(const Row& row, State state) {
  const auto warning = [&](const std::string& detail) {
    return wire::HealthFault{wire::FaultCode::replica_down, "", "replica " + row.name + detail,
                             false};
  };
  switch (state) {
    case State::serving:
    case State::waiting:
    case State::unknown:
    case State::halted: break;
    case State::silent:
      return warning(
          " is silent, and after the next start of the database's server the node would wait for "
          "it. Start it; if it is gone for good, run `quorate-node database accept DIR " +
          row.name + "`");
    case State::joining:
      return warning(" is new, and serves once all other replicas have run and noted it");
    case State::other_settings:
      return warning(
          " does not serve, since its policy, clients or `address` are not those in force: give "
          "all replicas "
          "the same files, and reload each");
    case State::clock_off:
      return warning(
          " does not serve, since its clock differs from the database server's: correct the one "
          "that is wrong");
  }
  return std::nullopt;
}

}  // namespace quorate::replication
