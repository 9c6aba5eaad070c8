// Statements with their parameters. Inside client/acme only.

#pragma once

#include <algorithm>
#include <type_traits>

#include "client/acme/store.h"

namespace quorate::front_end {

// Of each kind, in one step of sweep(). So no request waits long behind one.
inline constexpr std::size_t rows_per_sweep = 64;
// After its end.
inline constexpr std::uint64_t certificate_kept_s = std::uint64_t{8} * 86'400;

template <typename Value>
void bind_value(store::Query& query, int parameter, const Value& value) {
  if constexpr (std::is_integral_v<Value> || std::is_enum_v<Value>) {
    query.bind(parameter, static_cast<std::int64_t>(value));
  } else if constexpr (std::is_same_v<Value, std::optional<Id>>) {
    value ? query.bind(parameter, ByteView(*value)) : query.bind_null(parameter);
  } else {
    query.bind(parameter, value);
  }
}

template <typename Number = std::uint64_t>
Number number_at(const store::Query& row, int column) {
  return static_cast<Number>(row.integer(column));
}

inline Id id_at(const store::Query& row, int column) {
  const Bytes bytes = row.blob(column);
  Id id{};
  std::copy_n(bytes.begin(), std::min(bytes.size(), id.size()), id.begin());
  return id;
}

inline Id only_id(const store::Query& row) { return id_at(row, 0); }
inline std::uint64_t only_number(const store::Query& row) { return number_at(row, 0); }

template <typename Row>
std::optional<Row> first_of(std::vector<Row> rows) {
  if (rows.empty()) return std::nullopt;
  return std::move(rows.front());
}

template <typename Each, typename... Values>
void Store::select(const char* sql, const Each& each, const Values&... values) {
  if (failure_) return;
  holds([&]() -> Status {
    QUORATE_TRY(store::Query query, database_->query(sql));
    [[maybe_unused]] int parameter = 0;
    (bind_value(query, ++parameter, values), ...);
    for (;;) {
      QUORATE_TRY(const bool has_row, query.step());
      if (!has_row) return Done{};
      each(query);
    }
  }());
}

template <typename Row, typename... Values>
std::vector<Row> Store::rows(Row (*read)(const store::Query&), const char* sql,
                             const Values&... values) {
  std::vector<Row> found;
  select(
      sql, [&](const store::Query& row) { found.push_back(read(row)); }, values...);
  return found;
}

template <typename... Values>
void Store::write(const char* sql, const Values&... values) {
  if (failure_ || (!database_->is_in_transaction() && !holds(database_->begin()))) return;
  select(
      sql, [](const store::Query&) {}, values...);
}

}  // namespace quorate::front_end
