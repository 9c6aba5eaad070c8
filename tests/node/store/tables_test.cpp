// The list of tables, by which a move copies, says what each driver's schema says.

#include "node/store/tables.h"

#include "tests/node/store/test_database.h"

namespace quorate::store {
namespace {

using Lines = std::set<std::string>;

class ListOfTables : public WithStore {
 protected:
  bool is_file() { return database().dialect() == sql::Dialect::sqlite; }
  Lines lines_of(const char* sql, std::string_view table) {
    sql::Query query = database().query(sql).value();
    query.bind(1, table);
    Lines lines;
    while (query.step().value()) lines.insert(query.text(0));
    return lines;
  }

  Lines stored_columns(std::string_view table) {
    return lines_of(is_file()
                        ? "SELECT name || ' ' || type || iif(\"notnull\" OR pk, '', ' or null') "
                          "FROM pragma_table_info(?1)"
                        : "SELECT convert_to(attname || ' ' || format_type(atttypid, NULL) || CASE "
                          "WHEN attnotnull THEN '' ELSE ' or null' END, 'UTF8') FROM pg_attribute "
                          "WHERE attnum > 0 AND attrelid = to_regclass(convert_from(?1, 'UTF8'))",
                    table);
  }
  Lines listed_columns(const Table& table) {
    Lines lines;
    for (const Column& column : table.columns) {
      if (is_file() && column.name == "rowid") continue;
      const bool is_integer = column.type == Column::Type::integer;
      const char* in_file = column.type == Column::Type::text ? " TEXT" : " BLOB";
      const char* on_server = is_integer ? " bigint" : " bytea";
      if (is_integer) in_file = " INTEGER";
      lines.insert(std::string(column.name) + (is_file() ? in_file : on_server) +
                   (column.may_be_null ? " or null" : ""));
    }
    return lines;
  }

  // Each as its columns, with commas between.
  Lines unique_keys(std::string_view table) {
    if (!is_file()) {
      return lines_of(
          "SELECT convert_to(substring(pg_get_indexdef(indexrelid) FROM '[(](.*)[)]'), 'UTF8') "
          "FROM pg_index WHERE indisunique AND indrelid = to_regclass(convert_from(?1, 'UTF8'))",
          table);
    }
    return lines_of(
        "SELECT (SELECT group_concat(name, ', ') FROM pragma_index_info(one.name)) FROM "
        "pragma_index_list(?1) AS one WHERE \"unique\" UNION SELECT group_concat(name, ', ') FROM "
        "pragma_table_info(?1) WHERE pk UNION SELECT 'rowid' FROM pragma_table_list(?1) WHERE NOT "
        "wr",
        table);
  }
};

TEST_F(ListOfTables, HasEveryTableAndEveryColumn) {
  Lines listed;
  for (const Table& table : all_tables()) {
    EXPECT_TRUE(listed.emplace(table.name).second);
    EXPECT_EQ(listed_columns(table), stored_columns(table.name)) << table.name;
  }
  if (!is_file()) listed.insert("layout");
  EXPECT_EQ(listed, tables_in(database()).value());
}

TEST_F(ListOfTables, NamesAUniqueIndexOfEachToPageBy) {
  for (const Table& table : all_tables()) {
    std::string key;
    for (const Column& column : table.key()) {
      EXPECT_FALSE(column.may_be_null);
      key += key.empty() ? "" : ", ";
      key += column.name;
    }
    EXPECT_TRUE(unique_keys(table.name).contains(key)) << table.name << ": " << key;
  }
}

TEST_F(ListOfTables, DroppingLeavesNoneOfThemAndAllOthers) {
  commit([&]() -> Status {
    QUORATE_CHECK(database().run("CREATE TABLE other (number bigint)"));
    QUORATE_CHECK(Store::drop_tables(database()));
    return Store::drop_tables(database());
  });
  EXPECT_EQ(tables_in(database()).value(), Lines{"other"});
}

}  // namespace
}  // namespace quorate::store
