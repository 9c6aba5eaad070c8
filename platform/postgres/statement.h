// The driver's side of queries. They outlive connections, each of which prepares a text at its
// first use.

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/postgres/connection.h"
#include "platform/postgres/rows.h"
#include "platform/sql/database.h"

namespace quorate::postgres {

// What the driver must know of a statement's text. It reads only words and marks, and where it is
// in doubt it assumes what costs a round trip.

// INSERT INTO t (a, b) VALUES (?1, ?2), perhaps with ON CONFLICT DO NOTHING.
struct PlainInsert {
  std::string before_values;
  std::vector<std::size_t> parameter_indexes;  // of each column's value, in SqlText::parameters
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

class Driver;

// One text, and as many statements as were ever in use with it at once.
class KnownText {
 public:
  KnownText(Driver& driver, std::string_view sql);
  KnownText(const KnownText&) = delete;
  KnownText& operator=(const KnownText&) = delete;
  ~KnownText();

  sql::Query use();

 private:
  class Bound;

  Driver& driver_;
  SqlText text_;
  std::vector<std::unique_ptr<Bound>> statements_;
};

// The statements that wait for the next round trip, and the rows that are held back so that those
// of one table leave as one statement.

class Pending {
 public:
  // Comes after all that it could see or disturb. `text` outlives this object.
  void add(const SqlText& text, std::span<const Parameter> parameters);
  // The same, but the row of a plain INSERT joins the others of that text.
  void add_or_hold(const SqlText& text, std::span<const Parameter> parameters);
  // Comes after everything.
  void add_last(Command command);
  void release_all();

  // In their order; rows that are still held stay.
  std::vector<Command> take();
  // Roughly, held rows included.
  std::size_t size_bytes() const { return queued_bytes_ + buffered_bytes_; }
  // The tables in which these statements may change rows.
  std::set<std::string> perhaps_changed() const;

 private:
  struct Column {
    Type type = Type::unknown;  // as long as all are NULL
    bool has_null = false;
    Bytes elements;
  };
  struct BufferedInsert {
    const SqlText* text = nullptr;
    std::vector<Column> columns;
    std::size_t rows = 0;
    std::size_t bytes = 0;

    bool takes(const SqlText& other, std::span<const Parameter> parameters) const;
    Command command() const;
  };
  using ByTable = std::map<std::string, BufferedInsert>;

  void enqueue(Command command, const SqlText* text);
  ByTable::iterator release(ByTable::iterator entry);

  std::vector<Command> queue_;
  ByTable buffered_;
  std::size_t queued_bytes_ = 0;
  std::size_t buffered_bytes_ = 0;
};

}  // namespace quorate::postgres
