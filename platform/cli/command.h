// A program's commands and options as plain data, for all that is written about them: --help, the
// man page, the manual, what a shell completes, what a mistyped word may have meant.
// describe() reads the CLI::App that parses the line.

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace CLI {
class App;
}

namespace quorate::cli {

// Groups are the headings of --help. Options stand in this order, and commands as they were added.
inline constexpr const char* own_options = "Options";
inline constexpr const char* request_options = "Request options";
inline constexpr const char* common_options = "Common options";
inline constexpr const char* rarely_needed = "Rarely needed";  // only --help-all shows these

// Moves the commands and options with these names, at any depth below `command`, into a group.
void set_group(CLI::App& command, const std::string& group, const std::vector<std::string>& names);

struct Option {
  std::vector<std::string> names;    // "-o", "--output"; a place on the line: "FILE"
  std::string value;                 // what --help calls its value, as NAME; a flag has none
  std::string what;                  // what --help says of it
  std::string usual;                 // the value where the option is left out
  std::vector<std::string> choices;  // the only values that it takes; empty: any
  std::string range;                 // "2 - 26", where it takes numbers between two
  std::size_t max_arguments = 0;     // that it takes behind its name, at most
  bool is_required = false;
  bool is_repeatable = false;
  std::string group;
};

struct Command {
  std::string name;
  std::string what;
  std::string notes;  // the end of --help: more about it, and an example
  std::string group;
  std::vector<Option> options;
  std::vector<Option> positionals;
  std::vector<Command> commands;  // one of which must follow
};

// What has the empty group is left out.
Command describe(const CLI::App& program);

// "-o, --output OUT", "FILE..."
std::string label_of(const Option& option);
// What it does, with its choices, its range and its default.
std::string meaning_of(const Option& option);
// What follows the command's name on a line: " --root NAME [OPTIONS] FILE".
std::string usage_of(const Command& command);

// The option of this name, "--output"; nullptr: there is none.
const Option* find_option(const Command& command, std::string_view name);
const Command* find_command(const Command& command, std::string_view name);

}  // namespace quorate::cli
