// What the driver must know of a statement's text. It reads only words and marks, and where it is in
// doubt it assumes what costs a round trip.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::store::postgres {

// INSERT INTO t (a, b) VALUES (?1, ?2), perhaps with ON CONFLICT DO NOTHING.
struct PlainInsert {
  std::string before_values;
  std::vector<std::size_t> places;  // of each column's value, in SqlText::parameters
  std::string after_values;
};

struct SqlText {
  static SqlText read(std::string_view sql);

  // The server can't prepare a statement that leaves a number out, so $1, $2 are without gaps.
  std::string translated;
  std::vector<int> parameters;  // the N of ?N, for each of those

  std::set<std::string> words;  // in lower case; among them are the tables that it names
  // Not a query or a change of rows, so it may concern tables that it does not name.
  bool is_definition = false;

  std::vector<std::string> targets;  // the tables whose rows it may change
  // Whether the targets count as changed without a look at the answer: an INSERT that adds or
  // changes a row unless it fails, or a statement whose answer would not tell.
  bool always_changes = false;
  std::optional<PlainInsert> plain;
};

}  // namespace quorate::store::postgres
