// A program's commands and options as plain data, for all that is written about them: the man page,
// what a shell completes, what a mistyped word may have meant. One source for that and for --help:
// describe() reads the CLI::App that parses the line.

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace CLI {
class App;
}

namespace quorate::command_line {

struct Option {
  std::vector<std::string> names;    // "-o", "--output"; a place on the line: "FILE"
  std::string value;                 // what --help calls its value, as NAME; a flag has none
  std::string what;                  // what --help says of it
  std::string usual;                 // the value where the option is left out
  std::vector<std::string> choices;  // the only values that it takes; empty: any
  std::string range;                 // "2 - 26", where it takes numbers between two
  std::size_t words = 0;             // that it takes behind its name, at most
  bool is_required = false;
};

struct Command {
  std::string name;
  std::string what;
  std::string notes;  // the end of --help: more about it, and an example
  std::vector<Option> options;
  std::vector<Option> places;
  std::vector<Command> commands;  // one of which must follow
};

// What --help hides is left out.
Command describe(const CLI::App& program);

// The option of this name, "--output"; nullptr: there is none.
const Option* find_option(const Command& command, std::string_view name);
const Command* find_command(const Command& command, std::string_view name);

}  // namespace quorate::command_line
