// The tables of a node's database, for whoever copies or compares all of it. Those that replicas keep
// about themselves are not among them, nor is the layout's number.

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
  // SQLite takes a text only where it is bound as one. PostgreSQL has bytea for both texts and blobs.
  enum class Type { integer, text, blob };
  std::string_view name;
  Type type;
  bool may_be_null = false;
};

// Two tables are read in the order of SQLite's `rowid`. There it is a column like any other, which
// PostgreSQL's tables have too. So a copy of all columns is all there is to copy: no table has a
// sequence.
struct Table {
  std::string_view name;
  // So many of the first columns are its key: unique, never NULL, with an index, and in the same order
  // in both dialects. The next page is `WHERE (a, b) > (?1, ?2) ORDER BY a, b LIMIT ?3`.
  std::size_t key_columns;
  std::vector<Column> columns;  // not in the schema's order: a statement names them

  std::span<const Column> key() const { return std::span(columns).first(key_columns); }
};

// No name needs quotes in either dialect.
std::span<const Table> all_tables();

// The names of the tables that a statement would find, whoever made them; without the database's own.
Result<std::set<std::string>> tables_in(Database& database);

// Those of node/revocation, `holding_…`, which a file lacks until its node first runs. Does nothing where they
// are there, as on PostgreSQL they always are.
Status add_tables_of_trust(Database& database);

// The node's tables on PostgreSQL. For store.cpp.

// Its one row has what `user_version` is to a file.
inline constexpr const char* postgres_layout_table = "layout";

// Statements that end in semicolons. They leave the layout's table empty.
const char* postgres_schema();

// Fails with `configuration` and the way out.
Status check_right_to_make_tables(Database& database);
// That each of these tables is logged, and has its columns with their types. Further columns and
// tables do no harm. Fails with `io`.
Status check_postgres_tables(Database& database);

}  // namespace quorate::store
