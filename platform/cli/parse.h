// The command line of each of our programs: CLI11 parses it, and this says what is wrong with it.
//
//   CLI::App app("What it is for.", "quorate-node");
//   app.require_subcommand(1);
//   ...                                                       options, commands, --version
//   if (const auto exit = cli::parse_or_explain(app, argc, argv)) return *exit;
//   ...                                                       do what the line says
//
// A line without a command gets the help; a mistyped command or option, the name of the nearest
// one. `help COMMAND` and `version` stand for the flags, and every command gets --help-all. Three
// further words are for other programs, and not in --help:
//
//   quorate --help-json               its help as data (help.h)
//   quorate --man-page 2026-01-31     its man page, of that date (help.h)
//   quorate --complete WORD...        what may stand in the last word's place (help.h), one a
//                                     line, with a tabulator and what it is; exit code 1: a file

#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace CLI {
class App;
}

namespace quorate::cli {

inline constexpr int exit_usage = 2;  // a mistake in the command line or a file
inline constexpr int exit_internal = 70;
inline constexpr int exit_try_again = 75;  // the service manager starts the program again

// `PROGRAM: WHAT` on standard error, made printable. If that is closed, only the exit code can
// report a failure.
void complain(std::string_view program, std::string_view message);

// For main(): starts libsodium, runs the program, and reports an exception as an internal error.
[[nodiscard]] int run_program(std::string_view program, int (*run)(int, char**), int argc,
                              char** argv);

// A line after which there is nothing to run.
struct EarlyExit {
  int exit;                  // 0, as after --help; 2: the line is wrong
  std::string mistake = {};  // what is wrong with it; empty where all has been said
  std::string next = {};     // what to do about it
};

[[nodiscard]] std::optional<EarlyExit> parse(CLI::App& program, int argc, const char* const* argv);

// Prints the mistake, if there is one, on standard error. Returns the exit code.
[[nodiscard]] int print_mistake(std::string_view program, const EarlyExit& ended);

// Both in one. The exit code, where there is nothing to run.
[[nodiscard]] std::optional<int> parse_or_explain(CLI::App& program, int argc,
                                                  const char* const* argv);

// For a program's end: `exit`, or 2 and a message where standard output did not take what was
// printed, as on a full disk. A reader that has gone away is no failure.
[[nodiscard]] int exit_after_output(std::string_view program, int exit);

}  // namespace quorate::cli
