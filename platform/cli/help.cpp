#include "platform/cli/help.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include <nlohmann/json.hpp>

namespace quorate::command_line {
namespace {

constexpr std::size_t help_width = 100;
constexpr std::size_t widest_label = 26;  // a longer one gets a line of its own

// The first line continues one that has `indent` columns already.
std::string wrapped(const std::string& text, std::size_t indent = 0) {
  std::string out;
  std::size_t column = indent;
  std::istringstream words(text);
  for (std::string word; words >> word; column += word.size()) {
    if (column > indent && column + 1 + word.size() > help_width) {
      out += "\n" + std::string(indent, ' ');
      column = indent;
    } else if (column > indent) {
      out += ' ';
      ++column;
    }
    out += word;
  }
  return out + "\n";
}

std::string wrapped_notes(const std::string& text) {
  std::string out;
  std::string paragraph;
  std::istringstream lines(text);
  for (std::string next; std::getline(lines, next);) {
    const bool is_heading = next.starts_with("Example");
    if (!next.empty() && !next.starts_with("  ") && !is_heading) {
      paragraph += next + " ";
      continue;
    }
    if (!paragraph.empty()) out += wrapped(std::exchange(paragraph, {})) + (is_heading ? "\n" : "");
    out += next + "\n";
  }
  return paragraph.empty() ? out : out + wrapped(paragraph);
}

struct Row {
  std::string group;
  std::string label;
  std::string meaning;
};

std::vector<Row> rows_of(const Command& command) {
  std::vector<Row> rows;
  rows.reserve(command.commands.size() + command.places.size() + command.options.size());
  for (const Command& below : command.commands)
    rows.push_back({below.group, below.name, below.what});
  for (const Option& place : command.places)
    rows.push_back({"Arguments", label_of(place), meaning_of(place)});
  for (const Option& option : command.options) {
    if (option.names.back() != "--help")
      rows.push_back({option.group, label_of(option), meaning_of(option)});
  }
  return rows;
}

std::string tables_of(const std::vector<Row>& rows) {
  std::vector<std::string> groups;
  std::size_t width = 0;
  for (const Row& row : rows) {
    if (std::ranges::count(groups, row.group) == 0) groups.push_back(row.group);
    if (row.label.size() <= widest_label) width = std::max(width, row.label.size());
  }
  std::string out;
  for (const std::string& group : groups) {
    out += "\n" + group + ":\n";
    for (const Row& row : rows) {
      if (row.group != group) continue;
      out += "  " + row.label;
      out += row.label.size() > width ? "\n" + std::string(width + 4, ' ')
                                      : std::string(width + 2 - row.label.size(), ' ');
      out += wrapped(row.meaning, width + 4);
    }
  }
  return out;
}

nlohmann::json json_of(const Command& command) {
  nlohmann::json out = {{"name", command.name},
                        {"what", command.what},
                        {"usage", usage_of(command)},
                        {"notes", wrapped_notes(command.notes)}};
  for (const Row& row : rows_of(command))
    out["rows"].push_back({row.group, row.label, row.meaning});
  for (const Command& below : command.commands) out["commands"].push_back(json_of(below));
  return out;
}

}  // namespace

std::string help_text(const Command& command, const std::string& name, Shown shown) {
  std::vector<Row> rows = rows_of(command);
  const auto rare = std::stable_partition(
      rows.begin(), rows.end(), [](const Row& row) { return row.group != rarely_needed; });
  const bool hides = shown == Shown::usual && rare != rows.end();
  if (hides) rows.erase(rare, rows.end());
  std::string out =
      wrapped_notes(command.what) + "\nUsage: " + wrapped(name + usage_of(command), 7);
  out += tables_of(rows);
  if (hides) out += "\n`" + name + " --help-all` also shows what is rarely needed.\n";
  return command.notes.empty() ? out : out + "\n" + wrapped_notes(command.notes);
}

std::string help_json(const Command& program) { return json_of(program).dump() + "\n"; }

}  // namespace quorate::command_line
