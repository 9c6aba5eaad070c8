#include "platform/postgres/pending.h"

#include <algorithm>
#include <utility>

namespace quorate::store::postgres {
namespace {

void append_int32(Bytes& out, std::int64_t number) {
  const ByteArray<8> bytes = as_bigint(number);
  out.insert(out.end(), bytes.begin() + 4, bytes.end());
}

}  // namespace

bool Pending::Held::takes(const SqlText& other, std::span<const Parameter> parameters) const {
  if (&other != text) return false;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const Parameter& value = parameters[text->plain->places[i]];
    const Type so_far = columns[i].type;
    if (!value.is_null && so_far != Type::unknown && so_far != value.type) return false;
  }
  return true;
}

// INSERT INTO t (a, b) SELECT unnest($1), unnest($2), which goes through the arrays side by side.
Command Pending::Held::command() const {
  Command insert(text->plain->before_values + "SELECT");
  const char* separator = " ";
  for (const Column& column : columns) {
    insert.sql += std::exchange(separator, ", ");
    if (column.type == Type::unknown) {
      insert.sql += "NULL";
      continue;
    }
    Bytes array;
    append_int32(array, 1);  // dimensions
    append_int32(array, column.has_null ? 1 : 0);
    append_int32(array, static_cast<Oid>(column.type));
    append_int32(array, static_cast<std::int64_t>(rows));
    append_int32(array, 1);  // the first index
    append(array, column.elements);
    insert.values.emplace_back(std::move(array));
    insert.types.push_back(
        static_cast<Oid>(column.type == Type::bigint ? Type::bigints : Type::byteas));
    insert.sql += "unnest($" + std::to_string(insert.values.size()) + ")";
  }
  insert.sql += text->plain->after_values;
  return insert;
}

void Pending::add(const SqlText& text, std::span<const Parameter> parameters) {
  for (auto held = held_.begin(); held != held_.end();) {
    const bool is_concerned = text.is_definition || text.words.contains(held->first);
    held = is_concerned ? release(held) : std::next(held);
  }
  enqueue(Command(text.translated, parameters), &text);
}

void Pending::add_or_hold(const SqlText& text, std::span<const Parameter> parameters) {
  // Rows of nothing but NULLs would have no array to be counted by.
  if (!text.plain || std::ranges::all_of(parameters, &Parameter::is_null)) {
    add(text, parameters);
    return;
  }
  const std::string& table = text.targets.front();
  const auto earlier = held_.find(table);
  if (earlier != held_.end() && !earlier->second.takes(text, parameters)) release(earlier);

  Held& held = held_[table];
  held.text = &text;
  held.columns.resize(text.plain->places.size());
  ++held.rows;
  for (std::size_t i = 0; i < held.columns.size(); ++i) {
    const Parameter& value = parameters[text.plain->places[i]];
    Column& column = held.columns[i];
    if (value.is_null) {
      column.has_null = true;
      append_int32(column.elements, -1);
    } else {
      column.type = value.type;
      append_int32(column.elements, std::ssize(value.bytes));
      append(column.elements, value.bytes);
    }
    held.bytes += 4 + value.bytes.size();
    held_bytes_ += 4 + value.bytes.size();
  }
}

void Pending::add_last(Command command) {
  release_all();
  enqueue(std::move(command), nullptr);
}

void Pending::release_all() {
  while (!held_.empty()) release(held_.begin());
}

std::vector<Command> Pending::take() {
  queued_bytes_ = 0;
  return std::exchange(queue_, {});
}

std::set<std::string> Pending::perhaps_changed() const {
  std::set<std::string> tables;
  for (const Command& command : queue_) {
    if (!command.target.empty()) tables.insert(command.target);
  }
  for (const auto& [table, held] : held_) tables.insert(table);
  return tables;
}

void Pending::enqueue(Command command, const SqlText* text) {
  if (text != nullptr && !text->targets.empty()) command.target = text->targets.front();
  // A statement costs more than its bytes: its answer is kept until all have come.
  queued_bytes_ += 1024 + command.sql.size();
  for (const std::optional<Bytes>& value : command.values)
    queued_bytes_ += value ? value->size() : 0;
  queue_.push_back(std::move(command));
}

Pending::ByTable::iterator Pending::release(ByTable::iterator held) {
  enqueue(held->second.command(), held->second.text);
  held_bytes_ -= held->second.bytes;
  return held_.erase(held);
}

}  // namespace quorate::store::postgres
