// Describes a node's tables independently of the SQL dialect, for code that copies or compares a
// whole database, and provides the PostgreSQL schema. The description omits the replicas' own
// bookkeeping tables and the layout number.

#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "platform/sql/database.h"

namespace quorate::store {

struct Column {
  // `text` and `blob` differ only on SQLite, whose TEXT columns reject a value that is bound as a
  // blob. PostgreSQL stores both as bytea.
  enum class Type { integer, text, blob };
  std::string_view name;
  Type type;
  bool may_be_null = false;
};

// Copying the listed columns copies all of a table's state, since no table uses a sequence.
// `letter` and `node_card` are ordered by SQLite's implicit `rowid`, so it is listed as a column,
// and is an ordinary column on PostgreSQL.
struct Table {
  std::string_view name;
  // The number of leading columns that form the key. The key is unique, never NULL, indexed, and
  // sorts identically in both dialects. A reader can therefore page through the table with `WHERE
  // (a, b) > (?1, ?2) ORDER BY a, b LIMIT ?3`.
  std::size_t key_columns;
  std::vector<Column> columns;  // Not in schema order, so SQL must name the columns.

  std::span<const Column> key() const { return std::span(columns).first(key_columns); }
};

// Returns all tables. No table or column name needs quoting in either dialect.
std::span<const Table> all_tables();

// Returns the names of all tables that are visible to a query, whoever created them. System tables
// and those of PostgreSQL extensions are omitted.
Result<std::set<std::string>> tables_in(sql::Database& database);

// Creates node/revocation's `holding_*` tables, which a SQLite file lacks until its node first
// runs. Does nothing if they exist, as they always do on PostgreSQL.
Status add_tables_of_trust(sql::Database& database);

// --- The PostgreSQL schema, for store.cpp

// This table's single row holds the layout number, which SQLite keeps in `user_version`.
inline constexpr const char* postgres_layout_table = "layout";

// Returns the statements that create the schema, each ending in a semicolon. The caller must insert
// the layout number.
const char* postgres_schema();

// Fails with `configuration` if the role may not create tables. The message gives the GRANT to run.
Status check_right_to_make_tables(sql::Database& database);
// Checks that each of `all_tables()` has the expected columns and types, and is logged, since a
// crash empties an unlogged table. Extra columns and tables are allowed. Keys and indexes are not
// checked. Fails with `io`.
Status check_postgres_tables(sql::Database& database);

}  // namespace quorate::store
