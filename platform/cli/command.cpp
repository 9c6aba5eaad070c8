#include "platform/cli/command.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <sstream>

#include <CLI/CLI.hpp>

#include "platform/text/strings.h"

namespace quorate::cli {
namespace {

// CLI11 has what an option takes in one text: its value's name, and what each check says of itself,
// as in "FORMAT:{json,ssh}" or "N:INT in [2 - 26]".
void read_type(const std::string& type, Option& option) {
  constexpr std::string_view before_range = " in [";
  // A name may have a colon itself, as in HOST:PORT.
  const std::size_t checked = std::min(type.find(":{"), type.find(before_range));
  const std::size_t end = checked == std::string::npos ? checked : type.rfind(':', checked);
  option.value = type.substr(0, end);
  if (end == std::string::npos) return;
  const std::string check = type.substr(end + 1);
  const std::size_t range = check.find(before_range);
  if (check.starts_with('{') && check.ends_with('}')) {
    std::istringstream choices(check.substr(1, check.size() - 2));
    for (std::string choice; std::getline(choices, choice, ',');) option.choices.push_back(choice);
  } else if (range != std::string::npos && check.ends_with(']')) {
    const std::size_t begin = range + before_range.size();
    option.range = check.substr(begin, check.size() - 1 - begin);
  }
}

// Where nobody named an option's value, CLI11 names its type. The option's last word says more.
void name_value(Option& option) {
  if (option.value == "INT" || option.value == "UINT" || option.value == "FLOAT")
    option.value = "N";
  if (option.value != "TEXT") return;
  option.value = option.names.back().substr(option.names.back().rfind('-') + 1);
  for (char& c : option.value) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
}

auto rank_of(const Option& option) {
  constexpr std::array order = {own_options, request_options, common_options, rarely_needed};
  return std::ranges::find(order, option.group) - order.begin();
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
  option.group = source.get_group();
  const int argument_count = source.get_allow_extra_args() ? source.get_items_expected_max()
                                                           : source.get_items_expected_min();
  option.max_arguments = static_cast<std::size_t>(std::max(argument_count, 0));
  if (option.max_arguments == 0) return option;
  read_type(source.get_type_name(), option);
  name_value(option);
  option.is_repeatable =
      option.max_arguments == 1 && source.get_expected_max() > 1 && source.get_delimiter() == 0;
  option.usual = source.get_default_str();
  return option;
}

}  // namespace

void set_group(CLI::App& command, const std::string& group, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (!name.starts_with('-')) continue;
    if (CLI::Option* const option = command.get_option_no_throw(name)) option->group(group);
  }
  for (CLI::App* below : command.get_subcommands({})) {
    if (std::ranges::count(names, below->get_name()) > 0) below->group(group);
    set_group(*below, group, names);
  }
}

Command describe(const CLI::App& program) {
  Command command;
  command.name = program.get_name();
  command.what = program.get_description();
  command.notes = program.get_footer();
  command.group = program.get_group() == "Subcommands" ? "Commands" : program.get_group();
  for (const CLI::Option* option : program.get_options()) {
    if (option->get_group().empty()) continue;
    (option->get_positional() ? command.positionals : command.options)
        .push_back(describe_option(*option));
  }
  std::ranges::stable_sort(command.options, {}, rank_of);
  for (const CLI::App* below :
       program.get_subcommands([](const CLI::App* app) { return !app->get_group().empty(); })) {
    command.commands.push_back(describe(*below));
  }
  return command;
}

std::string label_of(const Option& option) {
  const std::string names = joined(option.names);
  if (!names.starts_with('-')) return names + (option.max_arguments > 1 ? "..." : "");
  return option.value.empty() ? names : names + " " + option.value;
}

std::string meaning_of(const Option& option) {
  std::vector<std::string> facts;
  if (option.is_required && option.names.front().starts_with('-')) facts.emplace_back("required");
  const auto is_named = [&](const std::string& candidate) {
    return option.what.find(candidate) != std::string::npos;
  };
  if (!std::ranges::all_of(option.choices, is_named))
    facts.push_back(enumerated(option.choices, " or "));
  if (const std::size_t dash = option.range.find(" - "); dash != std::string::npos)
    facts.push_back(option.range.substr(0, dash) + " to " + option.range.substr(dash + 3));
  if (!option.usual.empty()) facts.push_back("default: " + option.usual);
  if (option.is_repeatable && !is_named("repeat")) facts.emplace_back("may be repeated");
  if (facts.empty()) return option.what;
  const std::string& description = option.what;
  const bool has_default =
      description.ends_with(')') && description.find("(default") == description.rfind('(');
  return (has_default ? description.substr(0, description.size() - 1) + "; " : description + " (") +
         joined(facts, "; ") + ")";
}

std::string usage_of(const Command& command) {
  if (!command.commands.empty()) return " COMMAND";
  std::string out;
  for (const Option& option : command.options) {
    if (option.is_required) out += " " + option.names.back() + " " + option.value;
  }
  out += " [OPTIONS]";
  for (const Option& positional : command.positionals)
    out += positional.is_required ? " " + label_of(positional) : " [" + label_of(positional) + "]";
  return out;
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

}  // namespace quorate::cli
