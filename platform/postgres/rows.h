// Values in PostgreSQL's binary format: parameters on their way there, and rows on their way back.

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/postgres/libpq.h"

namespace quorate::postgres {

// The numbers of pg_type, which never change. `unknown` lets the server choose.
enum class Type : Oid { unknown = 0, bytea = 17, bigint = 20, byteas = 1001, bigints = 1016 };

struct Parameter {
  Type type = Type::unknown;
  bool is_null = true;
  ByteView bytes;
};

ByteArray<8> as_bigint(std::int64_t integer);

// The answer to one statement.
class Rows {
 public:
  Rows() = default;
  explicit Rows(PGresult* result) : result_(result) {}

  int size() const { return libpq().PQntuples(result_.get()); }
  // How many rows the statement inserted, changed or deleted.
  std::uint64_t changed() const;
  std::string_view tag() const;  // "COMMIT", "INSERT 0 1"
  // Fails with `io` where a column is neither a whole number nor bytes or text.
  Status check_types() const;

  // As in SQLite: a number can be read as its digits, digits as their number, and what is out of
  // range as NULL. A view is good until the next one of that column.
  bool is_null(int row, int column) const;
  std::int64_t integer(int row, int column) const;
  ByteView view(int row, int column) const;

 private:
  ByteView raw(int row, int column) const;

  OwnedResult result_;
  mutable std::map<int, std::string> digits_;  // by column
};

}  // namespace quorate::postgres
