#include "client/cli/arguments.h"

#include <algorithm>

#include <CLI/CLI.hpp>

#include "platform/cli/command.h"
#include "platform/os/open_file.h"
#include "proto/io/ssh_keygen.h"

namespace quorate::cli {
namespace {

template <typename T>
CLI::Option& add(CLI::App& command, const Named& named, Need need, T& value) {
  CLI::Option* const option = command.add_option(named.name, value, named.what);
  if (!named.value.empty()) option->type_name(named.value);
  return *option->required(need == Need::required);
}

// A command may need its key late, or only for some nodes: by then a ceremony has begun.
void check_if_key(CLI::Option& option, const Named& named) {
  if (named.value != "KEY") return;
  option.check([](const std::string& file) {
    const Status fits = check_file_size(file, io::key_file_limit);
    return fits ? std::string() : fits.error().message;
  });
}

void add_common_options(CLI::App& command, Nodes nodes, Common& common) {
  add_flag(command, {"--json", "print the result as one JSON object"}, common.wants_json);
  add_flag(command, {"--verbose,--progress", "show progress, even without a terminal"},
           common.wants_progress);
  if (nodes == Nodes::not_contacted) return;
  add_path(command,
           {"--home",
            "the client's folder (default: $QUORATE_HOME, or $XDG_CONFIG_HOME/quorate, or "
            "~/.config/quorate)",
            "DIR"},
           common.home);
  if (nodes == Nodes::home) return;
  add(command, {"--timeout", "seconds to wait for the nodes", "S"}, Need::optional,
      common.timeout_s)
      .check(CLI::Range(0.1, 86400.0))
      ->capture_default_str();
  if (nodes == Nodes::of_quorums) return;
  add_list(command, {"--nodes", "ask these nodes only", "A,B,..."}, Need::optional, common.nodes);
  if (nodes == Nodes::not_selectable) command.get_option("--nodes")->group("");
}

}  // namespace

CLI::App& add_command(CLI::App& parent, const std::string& name, const std::string& description,
                      const std::string& example, const std::string& notes) {
  CLI::App* const command = parent.add_subcommand(name, description);
  command->footer(notes + (notes.empty() ? "" : "\n") + "Example:\n" + example);
  return *command;
}

CLI::App& add_group(CLI::App& parent, const std::string& name, const std::string& description,
                    const std::string& example) {
  CLI::App& group = add_command(parent, name, description, example);
  group.require_subcommand(1);
  return group;
}

void choose(CLI::App& command, Chosen& chosen, std::shared_ptr<Common> common,
            std::function<CommandResult<Exit>(const Common&, const Console&)> run) {
  command.callback(
      [&chosen, common = std::move(common), run = std::move(run)] { chosen = {common, run}; });
}

std::shared_ptr<Common> add_common(CLI::App& command, Nodes nodes, double timeout_s) {
  auto common = std::make_shared<Common>();
  common->timeout_s = timeout_s;
  command.option_defaults()->group(common_options);
  add_common_options(command, nodes, *common);
  command.option_defaults()->group(own_options);
  return common;
}

void add_text(CLI::App& command, const Named& named, Need need, std::string& value) {
  add(command, named, need, value).capture_default_str();
}

void add_text(CLI::App& command, const Named& named, Need need, std::string& value,
              const std::vector<std::string>& choices) {
  add(command, named, need, value).check(CLI::IsMember(choices))->capture_default_str();
}

void add_path(CLI::App& command, const Named& named, Need need, Path& value) {
  add(command, named, need, value).capture_default_str();
}

void add_path(CLI::App& command, const Named& named, std::optional<Path>& value) {
  check_if_key(add(command, named, Need::optional, value), named);
}

void add_number(CLI::App& command, const Named& named, std::uint16_t& value, Range range) {
  add(command, named, Need::required, value).check(CLI::Range(range.min_value, range.max_value));
}

void add_number(CLI::App& command, const Named& named, std::optional<std::uint16_t>& value,
                Range range) {
  add(command, named, Need::optional, value).check(CLI::Range(range.min_value, range.max_value));
}

void add_list(CLI::App& command, const Named& named, Need need, std::vector<std::string>& value) {
  add(command, named, need, value).delimiter(',')->allow_extra_args(false);
}

void add_repeated(CLI::App& command, const Named& named, std::vector<std::string>& value) {
  check_if_key(*add(command, named, Need::optional, value).allow_extra_args(false), named);
}

void add_positionals(CLI::App& command, const Named& named, std::vector<std::string>& value) {
  add(command, named, Need::optional, value);
}

void add_files(CLI::App& command, const Named& named, std::vector<std::string>& value) {
  add(command, named, Need::required, value);
}

void add_flag(CLI::App& command, const Named& named, bool& value) {
  command.add_flag(named.name, value, named.what);
}

void add_h_flag(CLI::App& command, const std::string& description, bool& value) {
  const std::string help = command.get_help_ptr()->get_description();
  command.set_help_flag("--help", help);
  command.add_flag_callback(
      "-h",
      [&command, &value] {
        const auto options = command.get_options();
        value = std::any_of(options.begin(), options.end(), [](const CLI::Option* option) {
          return option->get_positional() && option->count() > 0;
        });
        if (!value) throw CLI::CallForHelp();
      },
      description);
}

std::shared_ptr<const std::set<std::string>> watch_for_empty(
    CLI::App& command, const std::vector<std::string>& flags) {
  const auto empty = std::make_shared<std::set<std::string>>();
  for (const std::string& flag : flags) {
    command.get_option(flag)->each([empty, flag](const std::string& value) {
      if (value.empty()) empty->insert(flag);
    });
  }
  return empty;
}

CommandResult<Done> refuse_empty(const std::set<std::string>& flags) {
  if (flags.empty()) return Done{};
  return usage(*flags.begin() + " is empty", "give it a value, or leave it out for the default");
}

void add_foreign_flags(CLI::App& command, const std::vector<ForeignFlag>& flags) {
  for (const ForeignFlag& elsewhere : flags) {
    command
        .add_flag_callback(elsewhere.flag,
                           [elsewhere] {
                             throw CLI::ParseError(
                                 elsewhere.flag + " is not supported here: " + elsewhere.instead,
                                 CLI::ExitCodes::InvalidError);
                           })
        ->group("");
  }
}

}  // namespace quorate::cli
