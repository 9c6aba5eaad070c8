#include "platform/text/settings.h"

#include <toml++/toml.h>

#include <algorithm>
#include <array>
#include <cstddef>

#include "crypto/base/printable.h"
#include "platform/text/duration.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::settings {

// Between a file that people write and the parser of TOML.

// The parser makes a table for each part of `a.b.c`, and walks tables and lists by recursion.
inline constexpr std::size_t max_key_parts = 16;
inline constexpr std::size_t max_toml_levels = 16;
// It needs up to 200 bytes for a value, which the text can say in two.
inline constexpr std::size_t max_values = 500'000;

struct Excess {
  std::size_t line;
  std::string what;
};

// Where the parser gave up. Both count from 1, columns by characters.
struct LineAndColumn {
  std::size_t line;
  std::size_t column;
};

namespace {

std::string in_backquotes(std::string_view key) { return "`" + std::string(key) + "`"; }

std::string location_prefix(const std::string& file, std::size_t line) {
  return file + ":" + std::to_string(line) + ": ";
}

// Messages quote the file, and go on into logs and a node's status. A key may be as long as its
// file.
Unexpected<Error> mistake(std::string message) {
  constexpr std::size_t longest = 2000;
  if (message.size() > longest) {
    std::size_t end = longest;
    while (end > 0 && (static_cast<unsigned char>(message[end]) & 0xc0) == 0x80) --end;
    message.replace(end, std::string::npos, "...");
  }
  return fail(Code::configuration, std::move(message));
}

std::size_t line_of(const toml::node& node) { return node.source().begin.line; }

// Decimal digits and nothing else, at least 1; of so few digits that no unit makes it overflow.
std::optional<std::uint64_t> parse_count(std::string_view text) {
  if (text.empty() || text.size() > 8) return std::nullopt;
  const auto count = whole_number(text);
  return count == 0U ? std::nullopt : count;
}

std::optional<std::uint64_t> parse_positive_duration(std::string_view text) {
  constexpr std::uint64_t max_s = std::uint64_t{99'999'999} * 86'400;
  const std::optional<std::uint64_t> seconds = parse_duration_s(text);
  return seconds == 0U || seconds > max_s ? std::nullopt : seconds;
}

struct SizeUnit {
  std::string_view name;
  unsigned shift;
};
// What canonical JSON can hold.
constexpr std::uint64_t largest_size = (std::uint64_t{1} << 53) - 1;
constexpr std::array<SizeUnit, 4> size_units = {
    {{"GiB", 30}, {"MiB", 20}, {"KiB", 10}, {"B", 0}}};  // "B" last: the others end with it

std::optional<std::uint64_t> parse_size(std::string_view text) {
  for (const SizeUnit& unit : size_units) {
    if (!text.ends_with(unit.name)) continue;
    const auto count = parse_count(text.substr(0, text.size() - unit.name.size()));
    if (!count || *count > largest_size >> unit.shift) return std::nullopt;
    return *count << unit.shift;
  }
  return std::nullopt;
}

// By how many letters the two differ, if one may have been meant by the other.
std::optional<std::size_t> slips(std::string_view written, std::string_view candidate) {
  constexpr std::size_t max_length = 64;  // of letters: no key or word of ours is longer
  if (written.empty() || written.size() > max_length) return std::nullopt;
  const std::string lower_written = in_lower_case(written);
  const std::string lower_candidate = in_lower_case(candidate);
  if (lower_written.size() > 2 && lower_candidate.starts_with(lower_written))
    return std::min<std::size_t>(text::edit_distance(lower_written, lower_candidate), 2);
  const std::size_t count = text::edit_distance(lower_written, lower_candidate);
  const bool is_close = lower_written.front() == lower_candidate.front() &&
                        count <= (lower_candidate.size() > 4 ? 2 : 1);
  return is_close ? std::optional(count) : std::nullopt;
}

bool looks_like(std::string_view written, std::string_view candidate) {
  return slips(written, candidate).has_value();
}

bool looks_like_toml(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of("> \t"), line.size()));
  const bool is_section = line.starts_with('[');
  const std::size_t end = line.find_first_not_of("[abcdefghijklmnopqrstuvwxyz_");
  if (end == 0 || end == line.npos) return false;
  const std::size_t next = line.find_first_not_of(" \t", end);
  return next != line.npos && line[next] == (is_section ? ']' : '=');
}

// What the parser says, or stumbled over, and what to do about it.
struct Remedy {
  std::string_view problem;
  std::string_view advice;
};
constexpr std::string_view quotes_remedy = "these quotes are typographic: write \" or '";
constexpr std::string_view backslash_remedy =
    "in \"…\" a backslash begins an escape sequence: write '…' around a text with backslashes";
constexpr std::array remedies = {
    Remedy{"escape sequence", backslash_remedy},
    Remedy{"expected hex digit", backslash_remedy},  // "\users"
    Remedy{"“", quotes_remedy},
    Remedy{"”", quotes_remedy},
    Remedy{"„", quotes_remedy},
    Remedy{"‘", quotes_remedy},
    Remedy{"’", quotes_remedy},
    Remedy{"«", quotes_remedy},
    Remedy{"»", quotes_remedy},
    Remedy{"expected space or tab", "it only looks like a space, as in text copied from web pages"},
    Remedy{"control characters other than TAB",
           "a string must end on its own line: its last quote is missing, or the line was broken "
           "in two"},
    Remedy{"utf-8", "the file has another encoding: save it as UTF-8"},
};

bool begins_character(char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }

std::string_view text_from(std::string_view text, LineAndColumn position) {
  for (; position.line > 1; --position.line) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return {};
    text.remove_prefix(end + 1);
  }
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (begins_character(text[i]) && --position.column == 0) return text.substr(i);
  }
  return {};
}

// Of the string that `text` begins with. One that is not closed ends where the parser gives up.
std::size_t size_of_string(std::string_view text) {
  const char quote = text.front();
  const std::string three(3, quote);
  const bool has_lines = text.starts_with(three);
  for (std::size_t i = has_lines ? 3 : 1; i < text.size(); ++i) {
    if (quote == '"' && text[i] == '\\') {
      ++i;
    } else if (!has_lines && text[i] == '\n') {
      return i;
    } else if (!has_lines && text[i] == quote) {
      return i + 1;
    } else if (has_lines && text.substr(i).starts_with(three)) {
      // Its content may end with quotes too.
      return std::min(text.find_first_not_of(quote, i), text.size());
    }
  }
  return text.size();
}

// No less than what the parser would build, counted from what stands outside of strings and
// comments.
class Extent {
 public:
  // Says which limit this character goes beyond.
  std::optional<std::string> add(char c) {
    const bool opens = c == '[' || c == '{';
    if (c == '\n' || c == '=' || c == ',') dots_ = 0;
    if (c == '\n' || c == '=') is_behind_key_ = c == '=';
    if ((c == ']' || c == '}') && levels_ > 0) --levels_;
    if (c == '.' && ++dots_ == max_key_parts) {
      return "a key or a section's name may have at most " + std::to_string(max_key_parts) +
             " parts between dots; a text with dots needs quotes";
    }
    // The parser searches a list of all these tables whenever it meets one of them again.
    const bool begins_header = opens && levels_ == 0 && !is_behind_key_;
    if ((c == '.' || begins_header) && ++sections_ > max_section_count) {
      return "a file may have at most " + std::to_string(max_section_count) +
             " sections, and each dot in a name counts as one";
    }
    if (opens && ++levels_ > max_toml_levels) {
      return "lists and tables may be nested at most " + std::to_string(max_toml_levels) +
             " levels deep";
    }
    if ((opens || c == '=' || c == ',') && ++values_ > max_values)
      return "a file may have at most " + std::to_string(max_values) + " values";
    return std::nullopt;
  }

 private:
  std::size_t dots_ = 0;  // of one key: no value has more than one outside of its quotes
  std::size_t levels_ = 0;
  std::size_t sections_ = 0;
  std::size_t values_ = 0;
  bool is_behind_key_ = false;
};

// Of the string, the comment or else the byte that `text` begins with.
std::size_t size_of_token(std::string_view text) {
  if (text.front() == '"' || text.front() == '\'') return size_of_string(text);
  return text.front() == '#' ? std::min(text.find('\n'), text.size()) : 1;
}

bool is_code_fence(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
  if (!line.starts_with("```") && !line.starts_with("~~~")) return false;
  return is_made_of(line, Letters::any_case, "`~ \t");
}

// Pasting from a page or a chat brings Markdown fences and no-break spaces along. Outside strings
// neither is TOML, so dropping them changes the meaning of no valid file. Lines keep their numbers.
std::string without_paste_marks(std::string_view text) {
  constexpr std::array<std::string_view, 3> no_break_spaces = {"\u00a0", "\u2007", "\u202f"};
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const bool begins_line = out.empty() || out.back() == '\n';
    const std::string_view line = begins_line ? text.substr(0, text.find('\n')) : "";
    const auto* const space = std::ranges::find_if(
        no_break_spaces, [&](std::string_view candidate) { return text.starts_with(candidate); });
    if (is_code_fence(line)) {
      text.remove_prefix(line.size());
    } else if (space != no_break_spaces.end()) {
      out += ' ';
      text.remove_prefix(space->size());
    } else {
      const std::size_t size = size_of_token(text);
      out += text.substr(0, size);
      text.remove_prefix(size);
    }
  }
  return out;
}

// With the line ends that TOML knows, and without a byte-order mark. CR alone ends lines only where
// nothing else does, as on old Macs; CR CR LF is one end. `malformed`: UTF-16, and any other CR: a
// line that only some programs see could hide behind a comment.
Result<std::string> toml_text(std::string_view text) {
  QUORATE_CHECK(text::check_encoding(text));
  std::string all(text::without_bom(text));
  if (all.find('\n') == std::string::npos) {
    std::replace(all.begin(), all.end(), '\r', '\n');
    return all;
  }
  std::string out;
  out.reserve(all.size());
  std::size_t line = 1;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i] == '\r') {
      const std::size_t next = all.find_first_not_of('\r', i);
      if (next == std::string::npos || all[next] != '\n') {
        return fail(Code::malformed,
                    "line " + std::to_string(line) +
                        " has a carriage return in it, which some programs show as a line's end "
                        "and others don't: take it out, or make it a line end like the others");
      }
      i = next;
    }
    if (all[i] == '\n') ++line;
    out += all[i];
  }
  return out;
}

// Where the text first goes beyond these limits, or `max_section_count`. `text` is from
// toml_text().
std::optional<Excess> first_excess(std::string_view text) {
  Extent extent;
  for (std::size_t i = 0; i < text.size(); i += size_of_token(text.substr(i))) {
    if (std::optional<std::string> problem = extent.add(text[i])) {
      const auto before = static_cast<std::size_t>(std::ranges::count(text.substr(0, i), '\n'));
      return Excess{before + 1, *std::move(problem)};
    }
  }
  return std::nullopt;
}

// What the parser said of `text`, and what to do about it where people often stumble: backslashes,
// typographic quotes, blanks that are none, other encodings.
std::string with_remedy(std::string_view description, std::string_view text,
                        LineAndColumn position) {
  const std::string_view here = text_from(text, position);
  const auto* const found =
      std::find_if(remedies.begin(), remedies.end(), [&](const Remedy& remedy) {
        return description.find(remedy.problem) != std::string_view::npos ||
               here.starts_with(remedy.problem);
      });
  std::string out(description);
  if (found != remedies.end()) out.append("; ").append(found->advice);
  return out;
}

}  // namespace

std::string did_you_mean(std::string_view written, const NameList& choices) {
  std::string_view closest;
  std::size_t fewest = std::string::npos;
  for (const std::string_view choice : choices) {
    const auto count = slips(written, choice);
    if (!count || *count >= fewest) continue;
    fewest = *count;
    closest = choice;
  }
  return closest.empty() ? "" : "; did you mean " + in_backquotes(closest) + "?";
}

struct Section::Position {
  std::shared_ptr<const toml::table> document;  // keeps `table` alive
  const toml::table* table;
  std::string file;
  std::string path;  // "profile.": what a header inside begins with
  std::set<std::string, std::less<>> queried_keys;
  std::set<std::string, std::less<>> known = {};          // keys that may stand here, for advice
  std::set<std::string, std::less<>> known_outside = {};  // in the section that this one is in

  const toml::node* call(std::string_view key) {
    queried_keys.emplace(key);
    known.emplace(key);
    return table->get(key);
  }
  std::unique_ptr<Position> inside(const toml::table* inner, std::string_view key) const {
    return std::make_unique<Position>(
        Position{document, inner, file, path + std::string(key) + ".", {}, {}, known});
  }
  std::string header(std::string_view key) const { return "[" + path + std::string(key) + "]"; }
  // "; is it `max_validty` in line 28?": what stands there in place of a key, misspelt.
  std::string misspelt(std::string_view key) const {
    for (const auto& [written, node] : *table) {
      if (queried_keys.contains(written.str()) || !looks_like(written.str(), key)) continue;
      return "; is it " + in_backquotes(written.str()) + " in line " +
             std::to_string(settings::line_of(node)) + "?";
    }
    return {};
  }
  // Why nobody asked for a key that stands here. In TOML everything below a section's header
  // belongs to that section, which people forget who add a line at the end of a file.
  std::string likely_slip(std::string_view written) const {
    if (known_outside.contains(written)) {
      const std::size_t end = path.rfind('.', path.size() - 2);
      return end == path.npos ? "; it belongs above the first section of the file"
                              : "; it belongs to [" + path.substr(0, end) +
                                    "], above the header of this section";
    }
    NameList free;
    for (const std::string& key : known) {
      if (!table->contains(key)) free.emplace_back(key);
    }
    const std::string suggestion = did_you_mean(written, free);
    return suggestion.empty() ? "; is it misspelt?" : suggestion;
  }
};

Section::Section(std::unique_ptr<Position> position) : position_(std::move(position)) {}
Section::Section(Section&&) noexcept = default;
Section& Section::operator=(Section&&) noexcept = default;
Section::~Section() = default;

std::string pasted_toml(std::string_view text) {
  const Result<std::string> readable = toml_text(text);
  if (!readable) return std::string(text);
  if (Section::parse(text, "")) return without_paste_marks(*readable);
  std::string out;
  std::string_view marks;
  std::size_t end = 0;  // of the last line that belongs to it
  for (std::string_view rest = *readable; !rest.empty();) {
    std::string_view line = take_until(rest, '\n');
    const bool is_toml = looks_like_toml(line);
    const std::size_t indent = std::min(line.find_first_not_of("> "), line.size());
    if (is_toml && end == 0) marks = line.substr(0, indent);
    line.remove_prefix(std::min(indent, marks.size()));
    // A damaged last line must be refused, and not taken for the sender's greeting.
    const bool goes_on = end != 0 && end == out.size() &&
                         line.find_first_of("\"'=[] abcdefghijklmnopqrstuvwxyz") == 0;
    if (is_toml || end != 0) out += line;
    out += '\n';
    if (is_toml || goes_on) end = out.size();
  }
  return end == 0 ? std::string(text) : out.substr(0, end);
}

Result<Section> Section::parse(std::string_view text, const std::string& file) {
  Result<std::string> readable = toml_text(text);
  if (!readable) return mistake(file + ": not TOML: " + readable.error().message);
  *readable = without_paste_marks(*readable);
  if (const std::optional<Excess> excess = first_excess(*readable))
    return mistake(location_prefix(file, excess->line) + excess->what);
  try {
    auto document = std::make_shared<const toml::table>(toml::parse(*readable, file));
    const toml::table* table = document.get();
    return Section(std::make_unique<Position>(Position{std::move(document), table, file, {}, {}}));
  } catch (const toml::parse_error& error) {
    const toml::source_position at = error.source().begin;
    return mistake(location_prefix(file, at.line) + "not TOML: " +
                   with_remedy(error.description(), *readable, {at.line, at.column}));
  }
}

bool Section::has(std::string_view key) const {
  position_->known.emplace(key);
  return position_->table->contains(key);
}

std::vector<std::string> Section::keys() const {
  std::vector<std::string> out;
  for (const auto& [key, node] : *position_->table) out.emplace_back(key.str());
  return out;
}

std::size_t Section::line() const { return settings::line_of(*position_->table); }

std::size_t Section::line_of(std::string_view key) const {
  const toml::node* node = position_->table->get(key);
  return node == nullptr ? line() : settings::line_of(*node);
}

Unexpected<Error> Section::expected(std::string_view key, std::string_view expectation) const {
  const std::string where = location_prefix(position_->file, line_of(key));
  if (!has(key)) {
    return mistake(where + in_backquotes(key) + " is missing: expected " +
                   std::string(expectation) + position_->misspelt(key));
  }
  return mistake(where + in_backquotes(key) + ": expected " + std::string(expectation));
}

Unexpected<Error> Section::expected(std::string_view key, const Item& item,
                                    std::string_view expectation) const {
  return mistake(location_prefix(position_->file, item.line) + in_backquotes(key) + ": expected " +
                 std::string(expectation));
}

Unexpected<Error> Section::expected_keyword(std::string_view key, const Item& written,
                                            const NameList& choices) const {
  return expected(key, written,
                  enumerated(choices, " or ") + ", not " + in_backquotes(printable(written.text)) +
                      did_you_mean(written.text, choices));
}

Unexpected<Error> Section::expected_keyword(std::string_view key, const std::string& written,
                                            const NameList& choices) const {
  return expected_keyword(key, Item{written, line_of(key)}, choices);
}

Unexpected<Error> Section::wrong(std::string_view problem) const {
  return mistake(location_prefix(position_->file, line()) + std::string(problem));
}

Result<std::string> Section::text(std::string_view key) {
  const toml::node* node = position_->call(key);
  const auto* value = node == nullptr ? nullptr : node->as_string();
  if (value == nullptr) return expected(key, "a text in quotes");
  return value->get();
}

Result<std::string> Section::text_or(std::string_view key, std::string_view otherwise) {
  if (position_->call(key) == nullptr) return std::string(otherwise);
  return text(key);
}

Result<std::string> Section::text(std::string_view key, bool (*holds)(std::string_view),
                                  std::string_view rule) {
  QUORATE_TRY(std::string value, text(key));
  if (!holds(value)) return expected(key, rule);
  return value;
}

Result<Address> Section::address(std::string_view key, std::string_view example,
                                 Brackets brackets) {
  QUORATE_TRY(const std::string written, text(key));
  Result<Address> read = parse_address(written, brackets);
  if (!read) return expected(key, "HOST:PORT, as in " + in_quotes(example));
  return read;
}

Result<std::optional<Web>> read_web(Section& file, std::string_view example, Brackets brackets) {
  std::optional<Web> web;
  if (!file.has("web")) return web;
  QUORATE_TRY(Section section, file.section("web"));
  QUORATE_TRY(web.emplace().listen, section.address("listen", example, brackets));
  QUORATE_TRY(web->is_public, section.truth_or("public", false));
  QUORATE_CHECK(section.finish());
  return web;
}

Result<std::int64_t> Section::integer_between(std::string_view key, std::int64_t min_value,
                                              std::int64_t max_value) {
  const toml::node* node = position_->call(key);
  const auto* value = node == nullptr ? nullptr : node->as_integer();
  if (value == nullptr || value->get() < min_value || value->get() > max_value) {
    if (min_value == max_value) return expected(key, "the number " + std::to_string(min_value));
    return expected(
        key, "a number from " + std::to_string(min_value) + " to " + std::to_string(max_value));
  }
  return value->get();
}

Result<std::optional<std::string>> Section::text_if_present(std::string_view key) {
  if (position_->call(key) == nullptr) return std::optional<std::string>();
  QUORATE_TRY(std::string value, text(key));
  return std::optional<std::string>(std::move(value));
}

Result<std::optional<bool>> Section::truth_if_present(std::string_view key) {
  const toml::node* node = position_->call(key);
  if (node == nullptr) return std::optional<bool>();
  const auto* value = node->as_boolean();
  if (value == nullptr) return expected(key, "true or false, without quotes");
  return std::optional<bool>(value->get());
}

Result<bool> Section::truth_or(std::string_view key, bool otherwise) {
  QUORATE_TRY(const std::optional<bool> truth, truth_if_present(key));
  return truth.value_or(otherwise);
}

Result<std::vector<std::int64_t>> Section::integers(std::string_view key, std::int64_t min_value,
                                                    std::int64_t max_value) {
  const toml::node* node = position_->call(key);
  std::vector<std::int64_t> numbers;
  if (node == nullptr) return numbers;
  const std::string rule =
      "a list of numbers from " + std::to_string(min_value) + " to " + std::to_string(max_value);
  if (!node->is_array()) return expected(key, rule);
  for (const toml::node& item : *node->as_array()) {
    const auto* value = item.as_integer();
    if (value == nullptr || value->get() < min_value || value->get() > max_value)
      return expected(key, rule);
    numbers.push_back(value->get());
  }
  return numbers;
}

Result<std::vector<Item>> Section::items(std::string_view key) {
  const toml::node* node = position_->call(key);
  std::vector<Item> items;
  if (node == nullptr) return items;
  const toml::array* array = node->as_array();
  if (array == nullptr) return expected(key, "a list of strings in brackets");
  for (const toml::node& item : *array) {
    const auto* value = item.as_string();
    if (value == nullptr) return expected(key, "a list of strings in brackets");
    items.push_back({value->get(), settings::line_of(item)});
  }
  return items;
}

Result<std::vector<std::string>> Section::texts(std::string_view key) {
  QUORATE_TRY(std::vector<Item> found, items(key));
  std::vector<std::string> texts;
  for (Item& item : found) texts.push_back(std::move(item.text));
  return texts;
}

Result<Section> Section::section(std::string_view key) {
  const toml::node* node = position_->call(key);
  const toml::table* table = node == nullptr ? nullptr : node->as_table();
  if (table == nullptr) return expected(key, "a section " + position_->header(key));
  return Section(position_->inside(table, key));
}

Result<std::vector<Section>> Section::sections(std::string_view key, std::size_t max_count) {
  const toml::node* node = position_->call(key);
  std::vector<Section> sections;
  if (node == nullptr) return sections;
  const toml::array* array = node->as_array();
  if (array == nullptr) return expected(key, "sections [" + position_->header(key) + "]");
  if (array->size() > max_count)
    return expected(key, "at most " + std::to_string(max_count) + " sections");
  for (const toml::node& item : *array) {
    const toml::table* table = item.as_table();
    if (table == nullptr) return expected(key, "sections [" + position_->header(key) + "]");
    sections.push_back(Section(position_->inside(table, key)));
  }
  return sections;
}

Result<std::uint64_t> Section::duration_s(std::string_view key) {
  const toml::node* node = position_->call(key);
  const auto* value = node == nullptr ? nullptr : node->as_string();
  const std::optional<std::uint64_t> seconds =
      value == nullptr ? std::nullopt : parse_positive_duration(value->get());
  if (!seconds) return expected(key, "a duration like \"90s\", \"30m\", \"24h\" or \"7d\"");
  return *seconds;
}

Result<std::uint64_t> Section::duration_s_or(std::string_view key, std::uint64_t otherwise) {
  if (position_->call(key) == nullptr) return otherwise;
  return duration_s(key);
}

Result<std::uint64_t> Section::size_bytes(std::string_view key) {
  QUORATE_TRY(const std::string value, text(key));
  const std::optional<std::uint64_t> size = parse_size(value);
  if (!size) return expected(key, "a size like \"512B\", \"64KiB\", \"10MiB\" or \"4GiB\"");
  return *size;
}

Result<Rate> Section::rate(std::string_view key) {
  QUORATE_TRY(const std::string value, text(key));
  const std::size_t slash = value.find('/');
  const std::string_view view = value;
  const auto count = parse_count(view.substr(0, slash));
  const auto seconds =
      slash == std::string::npos ? std::nullopt : parse_positive_duration(view.substr(slash + 1));
  if (!count || !seconds) return expected(key, "a rate like \"20/1h\"");
  return Rate{*count, *seconds};
}

Status Section::finish() const {
  for (const auto& [key, node] : *position_->table) {
    if (!position_->queried_keys.contains(key.str())) {
      return mistake(location_prefix(position_->file, settings::line_of(node)) +
                     "there is no setting " + in_backquotes(key.str()) + " here" +
                     position_->likely_slip(key.str()));
    }
  }
  return Done{};
}

std::string in_quotes(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7f) {
      out.append("\\u00").append({digits[byte >> 4], digits[byte & 0x0f]});
    } else {
      if (c == '"' || c == '\\') out += '\\';
      out += c;
    }
  }
  return out + '"';
}

}  // namespace quorate::settings
