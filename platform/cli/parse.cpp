#include "platform/cli/parse.h"

#include <cerrno>
#include <cstdio>
#include <exception>
#include <iostream>
#include <system_error>
#include <vector>

#include <sodium/core.h>
#include <CLI/CLI.hpp>

#include "platform/cli/command.h"
#include "platform/cli/help.h"
#include "platform/text/strings.h"

namespace quorate::cli {
namespace {

constexpr int exit_any_text = 1;

// The command that the line names, and those above it: `quorate`, `quorate root`, ...
struct Level {
  const CLI::App* app;
  std::string name;  // as a person types it
};

std::vector<Level> levels_of(const CLI::App& program) {
  std::vector<Level> levels = {{&program, program.get_name()}};
  for (auto below = program.get_subcommands(); !below.empty();
       below = levels.back().app->get_subcommands()) {
    levels.push_back({below.front(), levels.back().name + " " + below.front()->get_name()});
  }
  return levels;
}

std::string did_you_mean(const std::string& argument, const std::vector<std::string>& known) {
  const std::string suggestion = text::nearest_spelling(argument, known);
  return suggestion.empty() ? "" : "; did you mean `" + suggestion + "`?";
}

// `argument` is one that the level's command did not know what to do with; `last` is the command
// that the line came to.
EarlyExit explain(const Level& level, const Level& last, const std::string& argument) {
  const Command command = describe(*level.app);
  std::vector<std::string> known;
  if (argument.size() > 1 && argument.starts_with('-')) {
    const std::string name = argument.substr(0, argument.find('='));
    if (find_option(describe(*last.app), name) != nullptr) {
      return {exit_usage, name + " must come after the command",
              "`" + last.name + " " + argument + "`, and the rest of the line"};
    }
    for (const Option& option : command.options) {
      known.insert(known.end(), option.names.begin(), option.names.end());
    }
    return {exit_usage, "`" + level.name + "` has no option " + name + did_you_mean(name, known),
            "`" + level.name + " --help` lists its options"};
  }
  if (command.commands.empty()) {
    return {exit_usage, "`" + level.name + "` does not take '" + argument + "'",
            "`" + level.name + " --help` shows what it takes, with an example"};
  }
  for (const Command& below : command.commands) known.push_back(below.name);
  return {exit_usage,
          "`" + level.name + "` has no command '" + argument + "'" + did_you_mean(argument, known),
          "`" + level.name + " --help` lists its commands"};
}

EarlyExit explain(const CLI::App& program, const CLI::ParseError& error) {
  const std::vector<Level> levels = levels_of(program);
  const Level& last = levels.back();
  // Something is missing or left over. What was left over says more: a mistyped --root is why
  // --root is missing.
  const bool is_argument_error = dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr ||
                                 dynamic_cast<const CLI::RequiredError*>(&error) != nullptr;
  if (is_argument_error) {
    for (const Level& level : levels) {
      for (const std::string& argument : level.app->remaining()) {
        if (argument != "--") return explain(level, last, argument);
      }
    }
    if (last.app->get_require_subcommand_min() > 0) {
      std::cerr << help_text(describe(*last.app), last.name, Shown::usual);
      return {exit_usage};
    }
  }
  return {exit_usage, error.what(),
          "`" + last.name + " --help` shows what it takes, with an example"};
}

EarlyExit print_candidates(const CLI::App& program, const std::vector<std::string>& arguments) {
  const auto candidates = complete(describe(program), arguments);
  if (!candidates) return {exit_any_text};
  for (const Candidate& candidate : *candidates) {
    std::cout << candidate.text << '\t' << candidate.what << '\n';
  }
  return {0};
}

EarlyExit print_answer(const CLI::App& program, const std::string& text) {
  std::cout << text;
  return {exit_after_output(program.get_name(), 0)};
}

EarlyExit print_help(const CLI::App& program, const Level& level, Shown detail) {
  return print_answer(program, help_text(describe(*level.app), level.name, detail));
}

// `arguments` follow `help` on the line.
EarlyExit print_help_on(const CLI::App& program, const std::vector<std::string>& arguments) {
  Level level{&program, program.get_name()};
  for (const std::string& argument : arguments) {
    if (argument.starts_with('-')) break;
    const auto below = level.app->get_subcommands(
        [&](const CLI::App* app) { return app->get_name() == argument; });
    if (below.empty()) return explain(level, level, argument);
    level = {below.front(), level.name + " " + argument};
  }
  return print_help(program, level, Shown::usual);
}

void add_help_all(CLI::App& command) {
  command.set_help_all_flag("--help-all")->group("");
  for (CLI::App* below : command.get_subcommands({})) add_help_all(*below);
}

}  // namespace

std::optional<EarlyExit> parse(CLI::App& program, int argc, const char* const* argv) {
  const std::string_view first = argc > 1 ? argv[1] : "";
  if (first == "--complete") return print_candidates(program, {argv + 2, argv + argc});
  if (first == "--man-page" && argc == 3)
    return print_answer(program, man_page(describe(program), {program.version(), argv[2]}));
  if (first == "--help-json") return print_answer(program, help_json(describe(program)));
  if (first == "help") return print_help_on(program, {argv + 2, argv + argc});
  if (first == "version") return print_answer(program, program.version() + "\n");
  add_help_all(program);
  try {
    program.parse(argc, argv);
    return std::nullopt;
  } catch (const CLI::CallForHelp&) {
    return print_help(program, levels_of(program).back(), Shown::usual);
  } catch (const CLI::CallForAllHelp&) {
    return print_help(program, levels_of(program).back(), Shown::all);
  } catch (const CLI::CallForVersion&) {
    return print_answer(program, program.version() + "\n");
  } catch (const CLI::ParseError& error) {
    return explain(program, error);
  }
}

int print_mistake(std::string_view program, const EarlyExit& ended) {
  if (!ended.mistake.empty())
    std::cerr << program << ": " << ended.mistake << "\n  next: " << ended.next << "\n";
  return ended.exit;
}

std::optional<int> parse_or_explain(CLI::App& program, int argc, const char* const* argv) {
  const std::optional<EarlyExit> ended = parse(program, argc, argv);
  if (!ended) return std::nullopt;
  return print_mistake(program.get_name(), *ended);
}

void complain(std::string_view program, std::string_view message) {
  std::cerr << std::string(program) + ": " + printable_lines(message) + "\n";
}

int run_program(std::string_view program, int (*run)(int, char**), int argc, char** argv) {
  try {
    if (sodium_init() >= 0) return run(argc, argv);
    complain(program, "libsodium failed to initialise");
  } catch (const std::exception& error) {
    complain(program, std::string("internal error: ") + error.what());
  }
  return exit_internal;
}

int exit_after_output(std::string_view program, int exit) {
  // std::cout writes through `stdout`, whose error stays set after a write that failed earlier.
  if ((std::fflush(stdout) == 0 && std::ferror(stdout) == 0) || errno == EPIPE) return exit;
  const std::string reason = std::generic_category().message(errno);
  std::cerr << program << ": can't write the result: " << reason << "\n";
  return exit == 0 ? exit_usage : exit;
}

}  // namespace quorate::cli
