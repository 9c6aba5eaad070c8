// The statements that wait for the next round trip, and the rows that are held back so that those of
// one table leave as one statement.

#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "platform/postgres/connection.h"
#include "platform/postgres/sql_text.h"

namespace quorate::store::postgres {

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
  std::size_t size_bytes() const { return queued_bytes_ + held_bytes_; }
  // The tables in which these statements may change rows.
  std::set<std::string> perhaps_changed() const;

 private:
  struct Column {
    Type type = Type::unknown;  // as long as all are NULL
    bool has_null = false;
    Bytes elements;
  };
  struct Held {
    const SqlText* text = nullptr;
    std::vector<Column> columns;
    std::size_t rows = 0;
    std::size_t bytes = 0;

    bool takes(const SqlText& other, std::span<const Parameter> parameters) const;
    Command command() const;
  };
  using ByTable = std::map<std::string, Held>;

  void enqueue(Command command, const SqlText* text);
  ByTable::iterator release(ByTable::iterator held);

  std::vector<Command> queue_;
  ByTable held_;
  std::size_t queued_bytes_ = 0;
  std::size_t held_bytes_ = 0;
};

}  // namespace quorate::store::postgres
