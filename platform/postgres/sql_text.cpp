#include "platform/postgres/sql_text.h"

#include <algorithm>

#include "platform/text/characters.h"
#include "platform/text/lower_case.h"
#include "platform/text/whole_number.h"

namespace quorate::store::postgres {
namespace {

struct Token {
  std::string text;  // a word in lower case, a mark, "?" for a parameter, or "'" for a literal
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t place = 0;  // of a parameter, in SqlText::parameters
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
        token.place = static_cast<std::size_t>(known - text.parameters.begin());
        if (known == text.parameters.end()) text.parameters.push_back(number);
        text.translated += "$" + std::to_string(token.place + 1);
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
    return std::ranges::all_of(texts,
                               [&](std::string_view one) { return (*this)[i++].text == one; });
  }
  // What follows a list in brackets that has no brackets inside; `i` itself where none begins there.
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
  for (; tokens.has(i, {"?", ","}); i += 2) plain.places.push_back(tokens[i].place);
  if (!tokens.has(i, {"?", ")"})) return std::nullopt;
  plain.places.push_back(tokens[i].place);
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

}  // namespace quorate::store::postgres
