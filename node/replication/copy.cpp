#include "node/replication/copy.h"

#include <algorithm>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "node/replication/old_file.h"
#include "node/store/tables.h"

namespace quorate::moving {
namespace {

using store::Column;
using store::Database;
using store::Query;
using store::Table;

// A page ends at either. One row may have a megabyte, and a server sends a page at once.
constexpr std::size_t page_rows = 8192;
constexpr std::size_t page_bytes = std::size_t{8} << 20;

using Value = std::variant<std::monostate, std::int64_t, Bytes>;
using Row = std::vector<Value>;
using Page = std::vector<Row>;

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

Row row_at(const Query& query, const Table& table) {
  Row row;
  row.reserve(table.columns.size());
  for (const Column& column : table.columns) {
    const int place = static_cast<int>(row.size());
    if (query.is_null(place)) {
      row.emplace_back();
    } else if (column.type == Column::Type::integer) {
      row.emplace_back(query.integer(place));
    } else {
      row.emplace_back(query.blob(place));
    }
  }
  return row;
}

// The row's first values, one for each of `columns`.
void bind_row(Query& query, std::span<const Column> columns, const Row& row) {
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

bool is_about_move(const Table& table, const Row& row) {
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
    Row row = row_at(rows, table);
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
    QUORATE_TRY(Query query, file.query(sql.c_str()));
    QUORATE_TRY(const bool has_row, query.step());
    if (has_row) all += static_cast<std::uint64_t>(query.integer(0));
  }
  return all;
}

// Each table ends with an empty page.
Status for_each_page(Database& file, const RowProgress& progress,
                     const std::function<Status(const Table&, const Page&)>& take) {
  QUORATE_TRY(const std::uint64_t all, count_rows(file));
  std::uint64_t done = 0;
  progress(done, all);
  for (const Table& table : store::all_tables()) {
    const std::string sql = select_of(table);
    QUORATE_TRY(Query rows, file.query(sql.c_str()));
    for (bool has_ended = false;;) {
      QUORATE_TRY(const Page page, next_page(rows, table, has_ended));
      QUORATE_CHECK(take(table, page));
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
  for (const Row& row : page) {
    bind_row(insert, table.columns, row);
    QUORATE_CHECK(insert.run());
    insert.reset();
  }
  return Done{};
}

// Whether these are the copy's next rows. Of an empty page: whether it has no more.
Result<bool> has_page(Database& copy, const Table& table, const Row* after, const Page& page) {
  const std::size_t bound = after == nullptr ? 0 : table.key_columns;
  const std::string where =
      " WHERE (" + names_of(table.key()) + ") > (" + parameters_up_to(bound) + ")";
  const std::string sql =
      select_of(table, after == nullptr ? "" : where) + " LIMIT ?" + std::to_string(bound + 1);
  QUORATE_TRY(Query rows, copy.query(sql.c_str()));
  if (after != nullptr) bind_row(rows, table.key(), *after);
  rows.bind(static_cast<int>(bound) + 1,
            static_cast<std::int64_t>(std::max<std::size_t>(page.size(), 1)));
  for (const Row& row : page) {
    QUORATE_TRY(const bool has_row, rows.step());
    if (!has_row || row_at(rows, table) != row) return false;
  }
  QUORATE_TRY(const bool has_more, rows.step());
  return !has_more;
}

}  // namespace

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

Status compare_tables(Database& file, Database& copy, const RowProgress& progress) {
  Row last;  // of the table's page before; empty at its first
  return for_each_page(file, progress, [&](const Table& table, const Page& page) -> Status {
    QUORATE_TRY(const bool is_same, has_page(copy, table, last.empty() ? nullptr : &last, page));
    if (!is_same) {
      return fail(Code::io, "the table " + std::string(table.name) +
                                " of the database is not the same as that of node.db");
    }
    last = page.empty() ? Row() : page.back();
    return Done{};
  });
}

}  // namespace quorate::moving
