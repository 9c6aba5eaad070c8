#include "platform/postgres/statement.h"

#include <sodium/utils.h>

#include <algorithm>
#include <utility>

#include "platform/postgres/driver.h"
#include "platform/text/strings.h"

namespace quorate::postgres {

class KnownText::Bound final : public sql::Statement {
 public:
  Bound(Driver& driver, const SqlText& text)
      : driver_(driver),
        text_(text),
        parameters_(text.parameters.size()),
        copies_(text.parameters.size()) {}

  // Whether it was free.
  bool take() { return !std::exchange(is_in_use_, true); }

  void bind_blob(int parameter, ByteView blob, BindMode keeping) override {
    bind(parameter, {Type::bytea, false, blob}, keeping);
  }
  void bind_text(int parameter, std::string_view text) override {
    bind(parameter, {Type::bytea, false, bytes_of(text)}, BindMode::copy);
  }
  void bind_integer(int parameter, std::int64_t integer) override {
    const ByteArray<8> bytes = as_bigint(integer);
    bind(parameter, {Type::bigint, false, bytes}, BindMode::copy);
  }
  void bind_null(int parameter) override {
    if (const auto index = parameter_slot(parameter)) clear(*index);
  }

  Result<bool> step() override {
    if (!rows_) {
      QUORATE_TRY(Rows rows, driver_.call(text_, parameters_));
      QUORATE_CHECK(rows.check_types());
      rows_ = std::move(rows);
    }
    if (++row_ < rows_->size()) return true;
    reset();
    return false;
  }
  Status run() override {
    reset();
    return driver_.send_statement(text_, parameters_);
  }
  Result<std::uint64_t> run_and_count() override {
    reset();
    QUORATE_TRY(const Rows rows, driver_.call(text_, parameters_));
    return rows.changed();
  }
  void reset() override {
    rows_.reset();
    row_ = -1;
  }

  ByteView view(int column) const override {
    return rows_ ? rows_->view(row_, column) : ByteView();
  }
  std::int64_t integer(int column) const override {
    return rows_ ? rows_->integer(row_, column) : 0;
  }
  bool is_null(int column) const override { return !rows_ || rows_->is_null(row_, column); }

  void release() override {
    reset();
    for (std::size_t index = 0; index < parameters_.size(); ++index) clear(index);
    is_in_use_ = false;
  }

 private:
  // None: the text leaves that number out.
  std::optional<std::size_t> parameter_slot(int parameter) const {
    const auto found = std::ranges::find(text_.parameters, parameter);
    if (found == text_.parameters.end()) return std::nullopt;
    return static_cast<std::size_t>(found - text_.parameters.begin());
  }

  void bind(int parameter, Parameter value, BindMode keeping) {
    const std::optional<std::size_t> index = parameter_slot(parameter);
    if (!index) return;
    if (keeping == BindMode::copy) {
      copies_[*index].assign(value.bytes.begin(), value.bytes.end());
      value.bytes = copies_[*index];
    }
    parameters_[*index] = value;
  }

  // The type stays, so that a NULL needs no prepared statement of its own. The value may be a
  // sealed key.
  void clear(std::size_t index) {
    parameters_[index].is_null = true;
    parameters_[index].bytes = {};
    Bytes& copy = copies_[index];
    if (!copy.empty()) sodium_memzero(copy.data(), copy.size());
    copy.clear();
    if (copy.capacity() > max_retained_bytes) copy.shrink_to_fit();
  }

  static constexpr std::size_t max_retained_bytes = 4096;

  Driver& driver_;
  const SqlText& text_;
  std::vector<Parameter> parameters_;
  std::vector<Bytes> copies_;
  std::optional<Rows> rows_;
  int row_ = -1;
  bool is_in_use_ = false;
};

KnownText::KnownText(Driver& driver, std::string_view sql)
    : driver_(driver), text_(SqlText::read(sql)) {}

KnownText::~KnownText() = default;

sql::Query KnownText::use() {
  for (const std::unique_ptr<Bound>& statement : statements_) {
    if (statement->take()) return sql::Query(*statement);
  }
  statements_.push_back(std::make_unique<Bound>(driver_, text_));
  statements_.back()->take();
  return sql::Query(*statements_.back());
}

namespace {

void append_int32(Bytes& out, std::int64_t number) {
  const ByteArray<8> bytes = as_bigint(number);
  out.insert(out.end(), bytes.begin() + 4, bytes.end());
}

struct Token {
  std::string text;  // a word in lower case, a mark, "?" for a parameter, or "'" for a literal
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t parameter_index = 0;  // of a parameter, in SqlText::parameters
};

bool is_in_word(char c) { return is_made_of({&c, 1}, Letters::any_case, "_"); }

std::size_t end_of_run(std::string_view sql, std::size_t at, bool (*belongs)(char)) {
  while (at < sql.size() && belongs(sql[at])) ++at;
  return at;
}

std::size_t end_of_next(std::string_view sql, std::size_t at, std::string_view mark) {
  const std::size_t found = sql.find(mark, at);
  return found == std::string_view::npos ? sql.size() : found + mark.size();
}

// Without a text for blanks and comments.
Token token_at(std::string_view sql, std::size_t at) {
  const std::string_view rest = sql.substr(at);
  if (rest.starts_with("--")) return {"", at, end_of_next(sql, at, "\n")};
  if (rest.starts_with("/*")) return {"", at, end_of_next(sql, at + 2, "*/")};
  if (rest[0] == '\'') return {"'", at, end_of_next(sql, at + 1, "'")};
  if (rest[0] == '?') return {"?", at, end_of_run(sql, at + 1, is_digit)};
  if (rest[0] == '"') {
    const std::size_t end = end_of_next(sql, at + 1, "\"");
    return {std::string(rest.substr(1, end - at - 2)), at, end};
  }
  if (static_cast<unsigned char>(rest[0]) <= ' ') return {"", at, at + 1};
  const std::size_t end = std::max(at + 1, end_of_run(sql, at, is_in_word));
  return {in_lower_case(rest.substr(0, end - at)), at, end};
}

class Tokens {
 public:
  // Fills in the translation, the parameters and the words.
  Tokens(std::string_view sql, SqlText& text) {
    int highest = 0;
    for (std::size_t at = 0; at < sql.size();) {
      Token token = token_at(sql, at);
      const std::string_view written = sql.substr(at, token.end - at);
      at = token.end;
      if (written.starts_with('?')) {
        const int number = whole_number<int>(written.substr(1)).value_or(highest + 1);
        highest = std::max(highest, number);
        const auto known = std::ranges::find(text.parameters, number);
        token.parameter_index = static_cast<std::size_t>(known - text.parameters.begin());
        if (known == text.parameters.end()) text.parameters.push_back(number);
        text.translated += "$" + std::to_string(token.parameter_index + 1);
      } else {
        text.translated += written;
      }
      if (token.text.empty()) continue;
      text.words.insert(token.text);
      all_.push_back(std::move(token));
    }
  }

  std::size_t size() const { return all_.size(); }
  const Token& operator[](std::size_t i) const { return i < all_.size() ? all_[i] : none_; }
  bool has(std::size_t i, std::initializer_list<std::string_view> texts) const {
    return std::ranges::all_of(
        texts, [&](std::string_view expected) { return (*this)[i++].text == expected; });
  }
  // What follows a list in brackets that has no brackets inside; `i` itself where none begins
  // there.
  std::size_t after_list(std::size_t i) const {
    if (!has(i, {"("})) return i;
    while (i < size() && !has(i, {")"})) ++i;
    return i + 1;
  }

 private:
  std::vector<Token> all_;
  Token none_;
};

std::vector<std::string> targets_in(const Tokens& tokens) {
  std::vector<std::string> targets;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    if (tokens.has(i, {"insert", "into"}) || tokens.has(i, {"delete", "from"}) ||
        tokens.has(i, {"merge", "into"}) || tokens.has(i, {"truncate", "table"})) {
      targets.push_back(tokens[i + 2].text);
    } else if (tokens.has(i, {"truncate"}) ||
               (tokens.has(i, {"update"}) &&
                (i == 0 || tokens.has(i - 1, {"("}) || tokens.has(i - 1, {")"})))) {
      targets.push_back(tokens[i + 1].text);
    }
  }
  return targets;
}

// Where the word VALUES stands in INSERT INTO t (a, b) VALUES (…).
std::optional<std::size_t> values_of_insert(const Tokens& tokens) {
  if (!tokens.has(0, {"insert", "into"})) return std::nullopt;
  const std::size_t values = tokens.after_list(3);
  return tokens.has(values, {"values", "("}) ? std::optional(values) : std::nullopt;
}

std::optional<PlainInsert> plain_insert_in(std::string_view sql, const Tokens& tokens) {
  const std::optional<std::size_t> values = values_of_insert(tokens);
  if (!values) return std::nullopt;
  PlainInsert plain;
  std::size_t i = *values + 2;
  for (; tokens.has(i, {"?", ","}); i += 2)
    plain.parameter_indexes.push_back(tokens[i].parameter_index);
  if (!tokens.has(i, {"?", ")"})) return std::nullopt;
  plain.parameter_indexes.push_back(tokens[i].parameter_index);
  plain.before_values = sql.substr(0, tokens[*values].begin);
  plain.after_values = sql.substr(tokens[i + 1].end);
  i += 2;
  if (tokens.has(i, {"on", "conflict"})) {
    i = tokens.after_list(i + 2);
    if (!tokens.has(i, {"do", "nothing"})) return std::nullopt;
    i += 2;
  }
  return i == tokens.size() ? std::optional(std::move(plain)) : std::nullopt;
}

}  // namespace

bool Pending::BufferedInsert::takes(const SqlText& other,
                                    std::span<const Parameter> parameters) const {
  if (&other != text) return false;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const Parameter& value = parameters[text->plain->parameter_indexes[i]];
    const Type current_type = columns[i].type;
    if (!value.is_null && current_type != Type::unknown && current_type != value.type) return false;
  }
  return true;
}

// INSERT INTO t (a, b) SELECT unnest($1), unnest($2), which goes through the arrays side by side.
Command Pending::BufferedInsert::command() const {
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
  for (auto entry = buffered_.begin(); entry != buffered_.end();) {
    const bool is_concerned = text.is_definition || text.words.contains(entry->first);
    entry = is_concerned ? release(entry) : std::next(entry);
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
  const auto earlier = buffered_.find(table);
  if (earlier != buffered_.end() && !earlier->second.takes(text, parameters)) release(earlier);

  BufferedInsert& buffered = buffered_[table];
  buffered.text = &text;
  buffered.columns.resize(text.plain->parameter_indexes.size());
  ++buffered.rows;
  for (std::size_t i = 0; i < buffered.columns.size(); ++i) {
    const Parameter& value = parameters[text.plain->parameter_indexes[i]];
    Column& column = buffered.columns[i];
    if (value.is_null) {
      column.has_null = true;
      append_int32(column.elements, -1);
    } else {
      column.type = value.type;
      append_int32(column.elements, std::ssize(value.bytes));
      append(column.elements, value.bytes);
    }
    buffered.bytes += 4 + value.bytes.size();
    buffered_bytes_ += 4 + value.bytes.size();
  }
}

void Pending::add_last(Command command) {
  release_all();
  enqueue(std::move(command), nullptr);
}

void Pending::release_all() {
  while (!buffered_.empty()) release(buffered_.begin());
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
  for (const auto& [table, buffered] : buffered_) tables.insert(table);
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

Pending::ByTable::iterator Pending::release(ByTable::iterator entry) {
  enqueue(entry->second.command(), entry->second.text);
  buffered_bytes_ -= entry->second.bytes;
  return buffered_.erase(entry);
}

SqlText SqlText::read(std::string_view sql) {
  SqlText text;
  const Tokens tokens(sql, text);
  const std::string& verb = tokens[0].text;
  const bool is_counted = verb == "insert" || verb == "update" || verb == "delete";
  text.is_definition = !is_counted && verb != "select" && verb != "with";
  text.targets = targets_in(tokens);
  const bool has_condition = text.words.contains("where") || text.words.contains("nothing");
  text.always_changes = !is_counted || (values_of_insert(tokens) && !has_condition);
  text.plain = plain_insert_in(sql, tokens);
  return text;
}

}  // namespace quorate::postgres
