#include "platform/cli/help.h"

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string_view>
#include <utility>

#include "platform/text/strings.h"

namespace quorate::cli {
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
  rows.reserve(command.commands.size() + command.positionals.size() + command.options.size());
  for (const Command& below : command.commands)
    rows.push_back({below.group, below.name, below.what});
  for (const Option& positional : command.positionals)
    rows.push_back({"Arguments", label_of(positional), meaning_of(positional)});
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

// Text as it is: what roff takes for a sign of its own, or prints as a typographic one, by name.
std::string plain(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '\\': out += "\\e"; break;
      case '-': out += "\\-"; break;
      case '\'': out += "\\(aq"; break;
      case '`': out += "\\(ga"; break;
      case '^': out += "\\(ha"; break;
      case '~': out += "\\(ti"; break;
      default: out += c;
    }
  }
  return out;
}

// A line of its own, which may begin with a dot: roff must not take it for a request.
std::string line(std::string_view text) {
  return (text.starts_with('.') ? "\\&" : "") + plain(text) + "\n";
}

std::string bold(std::string_view text) { return "\\fB" + plain(text) + "\\fR"; }
std::string italic(std::string_view text) { return "\\fI" + plain(text) + "\\fR"; }

std::string upper(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

std::string sentence(std::string text) {
  if (!text.empty() && std::string_view(".!?:").find(text.back()) == std::string_view::npos) {
    text += '.';
  }
  return text;
}

// Lines that begin with blanks are examples, and stay as they are; all others are text that flows.
std::string notes(const std::string& text) {
  std::string out;
  std::istringstream lines(text);
  bool is_example = false;
  bool is_new_paragraph = true;
  for (std::string next; std::getline(lines, next);) {
    const bool was_example = is_example;
    is_example = next.starts_with("  ");
    if (was_example && !is_example) out += ".EE\n";
    if (next.empty()) {
      is_new_paragraph = true;
      continue;
    }
    if (is_example) {
      if (!was_example) out += is_new_paragraph ? ".PP\n.EX\n" : ".EX\n";
    } else if (is_new_paragraph || was_example || next == "Example:") {
      out += ".PP\n";
    }
    is_new_paragraph = false;
    out += line(next);
  }
  return out + (is_example ? ".EE\n" : "");
}

std::string entry(const Option& option) {
  std::string out = ".TP\n";
  std::string names;
  const bool is_positional = !option.names.front().starts_with('-');
  for (const std::string& name : option.names) {
    names += (names.empty() ? "" : ", ") + (is_positional ? italic(name) : bold(name));
  }
  out += names;
  if (!option.value.empty() && !is_positional) out += " " + italic(option.value);
  std::string description = sentence(option.what);
  if (!option.choices.empty()) description += " One of: " + joined(option.choices) + ".";
  if (!option.range.empty()) description += " Range: " + option.range + ".";
  if (!option.usual.empty()) description += " Default: " + option.usual + ".";
  if (option.is_required && !is_positional) description += " Required.";
  return out + "\n" + line(description);
}

std::string synopsis(const Command& command) {
  std::string out;
  for (const Option& option : command.options) {
    if (option.is_required) out += " " + bold(option.names.back()) + " " + italic(option.value);
  }
  out += " [" + italic("OPTION") + "...]";
  for (const Option& positional : command.positionals) {
    const std::string name =
        italic(positional.names.front()) + (positional.max_arguments > 1 ? "..." : "");
    out += positional.is_required ? " " + name : " [" + name + "]";
  }
  if (!command.commands.empty()) out += " " + italic("COMMAND");
  return out;
}

std::string entries(const Command& command, std::string_view left_out = "") {
  std::string out;
  for (const Option& positional : command.positionals) out += entry(positional);
  for (const Option& option : command.options) {
    if (option.names.back() != left_out) out += entry(option);
  }
  return out;
}

std::string sections(const Command& parent, const std::string& path) {
  std::string out;
  for (const Command& command : parent.commands) {
    const std::string name = path + " " + command.name;
    if (command.commands.empty()) {
      out += ".SS " + plain(name) + "\n" + bold(name) + synopsis(command) + "\n.PP\n" +
             line(sentence(command.what)) + entries(command, "--help") + notes(command.notes);
    }
    out += sections(command, name);
  }
  return out;
}

// Text that flows, in lines that are short in the source too, as roff's own checkers want it.
// Examples stay as they are.
std::string folded(const std::string& page) {
  constexpr std::size_t widest = 80;
  std::string out;
  std::istringstream lines(page);
  bool is_example = false;
  for (std::string rest; std::getline(lines, rest);) {
    if (rest == ".EX" || rest == ".EE") is_example = rest == ".EX";
    while (!is_example && !rest.starts_with('.') && rest.size() > widest) {
      const std::size_t blank = rest.rfind(' ', widest);
      if (blank == std::string::npos || blank == 0) break;
      out += rest.substr(0, blank) + "\n";
      rest.erase(0, blank + 1);
      if (rest.starts_with('.') || rest.starts_with(' ')) rest.insert(0, "\\&");
    }
    out += rest + "\n";
  }
  return out;
}

// Where on the line the last word stands.
struct Position {
  const Command* command;
  const Option* option = nullptr;    // whose value it is
  std::size_t values = 0;            // that this option still takes
  std::size_t positional_index = 0;  // else: behind so many words that are no options
};

void step_over(Position& position, const std::string& argument) {
  if (argument == "=") return;  // bash splits there
  if (position.values > 0 && !argument.starts_with("--")) {
    --position.values;
    return;
  }
  position.values = 0;
  if (argument.starts_with('-')) {
    position.option = find_option(*position.command, argument);
    position.values = position.option == nullptr ? 0 : position.option->max_arguments;
  } else if (const Command* below = find_command(*position.command, argument)) {
    position = {below};
  } else {
    ++position.positional_index;
  }
}

void add(std::vector<Candidate>& candidates, std::string_view prefix, std::string text,
         const std::string& description) {
  if (text.starts_with(prefix)) candidates.push_back({std::move(text), description});
}

std::optional<std::vector<Candidate>> values_of(const Option& option, std::string_view prefix,
                                                const std::string& before) {
  if (option.choices.empty()) return std::nullopt;
  std::vector<Candidate> out;
  for (const std::string& choice : option.choices) add(out, prefix, before + choice, "");
  return out;
}

std::vector<Candidate> options_of(const Command& command, std::string_view prefix) {
  std::vector<Candidate> out;
  for (const Option& option : command.options) {
    for (const std::string& name : option.names) add(out, prefix, name, option.what);
  }
  return out;
}

}  // namespace

std::string help_text(const Command& command, const std::string& name, Shown detail) {
  std::vector<Row> rows = rows_of(command);
  const auto rare = std::stable_partition(
      rows.begin(), rows.end(), [](const Row& row) { return row.group != rarely_needed; });
  const bool hides = detail == Shown::usual && rare != rows.end();
  if (hides) rows.erase(rare, rows.end());
  std::string out =
      wrapped_notes(command.what) + "\nUsage: " + wrapped(name + usage_of(command), 7);
  out += tables_of(rows);
  if (hides) out += "\n`" + name + " --help-all` also shows what is rarely needed.\n";
  return command.notes.empty() ? out : out + "\n" + wrapped_notes(command.notes);
}

std::string help_json(const Command& program) { return json_of(program).dump() + "\n"; }

std::string man_page(const Command& program, const Edition& edition) {
  std::string description = program.what.substr(0, program.what.find('\n'));
  if (description.ends_with('.')) description.pop_back();
  std::string out = ".TH " + plain(upper(program.name)) + " 1 " + edition.date + " \"" +
                    plain("Quorate " + edition.version) + "\" \"User Commands\"\n";
  out += ".SH NAME\n" + plain(program.name) + " \\- " + plain(description) + "\n";
  out += ".SH SYNOPSIS\n" + bold(program.name) + synopsis(program) + "\n";
  out += ".SH OPTIONS\n" + entries(program);
  if (!program.commands.empty()) out += ".SH COMMANDS\n" + sections(program, program.name);
  // A section's first paragraph needs no sign that it begins.
  constexpr std::string_view paragraph = ".PP\n";
  if (!program.notes.empty()) out += ".SH NOTES\n" + notes(program.notes).substr(paragraph.size());
  return folded(out);
}

std::optional<std::vector<Candidate>> complete(const Command& program,
                                               const std::vector<std::string>& arguments) {
  Position position{&program};
  for (std::size_t i = 0; i + 1 < arguments.size(); ++i) step_over(position, arguments[i]);
  const std::string prefix = arguments.empty() || arguments.back() == "=" ? "" : arguments.back();
  const Command& command = *position.command;

  if (prefix.starts_with('-')) {
    const std::size_t equals = prefix.find('=');
    if (equals == std::string::npos) return options_of(command, prefix);
    const Option* const option = find_option(command, prefix.substr(0, equals));
    return option == nullptr ? std::nullopt
                             : values_of(*option, prefix, prefix.substr(0, equals + 1));
  }
  if (position.values > 0) return values_of(*position.option, prefix, "");
  if (!command.commands.empty()) {
    std::vector<Candidate> out;
    for (const Command& below : command.commands) add(out, prefix, below.name, below.what);
    return out;
  }
  if (command.positionals.empty()) return options_of(command, prefix);
  return values_of(
      command.positionals[std::min(position.positional_index, command.positionals.size() - 1)],
      prefix, "");
}

}  // namespace quorate::cli
