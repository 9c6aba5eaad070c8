#include "platform/cli/command.h"

#include <algorithm>
#include <sstream>

#include <CLI/CLI.hpp>

namespace quorate::command_line {
namespace {

// CLI11 has what an option takes in one text: its value's name, and what each check says of itself,
// as in "FORMAT:{json,ssh}" or "N:INT in [2 - 26]".
void read_type(const std::string& type, Option& option) {
  const std::size_t end = type.find(':');
  option.value = type.substr(0, end);
  if (end == std::string::npos) return;
  const std::string check = type.substr(end + 1);
  constexpr std::string_view before_range = " in [";
  const std::size_t range = check.find(before_range);
  if (check.starts_with('{') && check.ends_with('}')) {
    std::istringstream choices(check.substr(1, check.size() - 2));
    for (std::string choice; std::getline(choices, choice, ',');) option.choices.push_back(choice);
  } else if (range != std::string::npos && check.ends_with(']')) {
    const std::size_t begin = range + before_range.size();
    option.range = check.substr(begin, check.size() - 1 - begin);
  }
}

Option describe_option(const CLI::Option& source) {
  Option option;
  if (source.get_positional()) {
    option.names.push_back(source.get_name(true));
  } else {
    for (const std::string& name : source.get_snames()) option.names.push_back("-" + name);
    for (const std::string& name : source.get_lnames()) option.names.push_back("--" + name);
  }
  option.what = source.get_description();
  option.is_required = source.get_required();
  const int words = source.get_allow_extra_args() ? source.get_items_expected_max()
                                                  : source.get_items_expected_min();
  option.words = static_cast<std::size_t>(std::max(words, 0));
  if (option.words == 0) return option;
  read_type(source.get_type_name(), option);
  option.usual = source.get_default_str();
  return option;
}

}  // namespace

Command describe(const CLI::App& program) {
  Command command;
  command.name = program.get_name();
  command.what = program.get_description();
  command.notes = program.get_footer();
  for (const CLI::Option* option : program.get_options()) {
    if (option->get_group().empty()) continue;
    (option->get_positional() ? command.places : command.options)
        .push_back(describe_option(*option));
  }
  for (const CLI::App* below :
       program.get_subcommands([](const CLI::App* app) { return !app->get_group().empty(); })) {
    command.commands.push_back(describe(*below));
  }
  return command;
}

const Option* find_option(const Command& command, std::string_view name) {
  const auto found = std::ranges::find_if(command.options, [&](const Option& option) {
    return std::ranges::find(option.names, name) != option.names.end();
  });
  return found == command.options.end() ? nullptr : &*found;
}

const Command* find_command(const Command& command, std::string_view name) {
  const auto found = std::ranges::find(command.commands, name, &Command::name);
  return found == command.commands.end() ? nullptr : &*found;
}

}  // namespace quorate::command_line
