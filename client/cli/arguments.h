// Declares the commands of `quorate` and their flags.
// CLI11 is behind this header: only arguments.cpp and run.cpp are compiled with it.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/cli/console.h"
#include "client/operations/base/client.h"

namespace CLI {

class App;

}  // namespace CLI

namespace quorate::cli {

struct Common : ClientOptions {
  bool wants_json = false;
  bool wants_progress = false;
};

// The command that the line named, ready to run.
struct Chosen {
  std::shared_ptr<Common> common;
  std::function<CommandResult<Exit>(const Common&, const Console&)> run;
};

// A command under `parent`. `notes` and `example` stand at the end of its --help.
CLI::App& add_command(CLI::App& parent, const std::string& name, const std::string& description,
                      const std::string& example, const std::string& notes = "");
// A command that has only subcommands, one of which must be given.
CLI::App& add_group(CLI::App& parent, const std::string& name, const std::string& description,
                    const std::string& example);
// What to run when the line names this command.
void choose(CLI::App& command, Chosen& chosen, std::shared_ptr<Common> common,
            std::function<CommandResult<Exit>(const Common&, const Console&)> run);

// Which shared options a command has besides --json and --verbose.
enum class Nodes {
  not_contacted,  // no others
  home,           // --home
  of_quorums,     // --home and --timeout; the command contacts the nodes of several homes
  contacted,      // --home, --timeout and --nodes
  // Like `contacted`, but --nodes is left out of the help. It is still parsed, so that the command
  // can refuse it with advice that fits.
  not_selectable,
};
std::shared_ptr<Common> add_common(CLI::App& command, Nodes nodes, double timeout_s = 10);
// add_common() and choose() in one. Returns the command's arguments, for its flags to fill in.
template <typename Arguments>
Arguments& bind_command(CLI::App& command, Chosen& chosen,
                        CommandResult<Exit> (*run)(const Arguments&, const Common&, const Console&),
                        Nodes nodes, double timeout_s = 10) {
  const auto arguments = std::make_shared<Arguments>();
  choose(command, chosen, add_common(command, nodes, timeout_s),
         [=](const Common& all, const Console& console) { return run(*arguments, all, console); });
  return *arguments;
}

// "--root" or "-o,--output"; without a dash it is a positional argument: "FILE".
struct Named {
  std::string name;
  std::string what;        // what --help says
  std::string value = "";  // what --help calls its value: NAME
};
enum class Need { optional, required };
struct Range {
  int min_value;
  int max_value;
};

// The values live as long as the program's App. An optional one keeps its value as the
// default, and --help shows it.
void add_text(CLI::App& command, const Named& named, Need need, std::string& value);
void add_text(CLI::App& command, const Named& named, Need need, std::string& value,
              const std::vector<std::string>& choices);
void add_path(CLI::App& command, const Named& named, Need need, Path& value);
void add_path(CLI::App& command, const Named& named, std::optional<Path>& value);
void add_number(CLI::App& command, const Named& named, std::uint16_t& value, Range range);
void add_number(CLI::App& command, const Named& named, std::optional<std::uint16_t>& value,
                Range range);
// a,b,c
void add_list(CLI::App& command, const Named& named, Need need, std::vector<std::string>& value);
// A flag that may be repeated.
void add_repeated(CLI::App& command, const Named& named, std::vector<std::string>& value);
// Any number of positional arguments.
void add_positionals(CLI::App& command, const Named& named, std::vector<std::string>& value);
// The same, but at least one.
void add_files(CLI::App& command, const Named& named, std::vector<std::string>& value);
void add_flag(CLI::App& command, const Named& named, bool& value);
// -h as an ordinary flag if a positional argument is given. Without one it shows the help.
void add_h_flag(CLI::App& command, const std::string& description, bool& value);

// A flag that people know from another tool. It is refused with a message that says what stands for
// it here; --help does not list it.
struct ForeignFlag {
  std::string flag;     // "-s"
  std::string instead;  // "the root's nodes sign: --root NAME"
};
void add_foreign_flags(CLI::App& command, const std::vector<ForeignFlag>& flags);

// An empty value is most often a variable that a script has not set, and must not mean "the
// default".

// Once the line is parsed, it holds those of `flags` that were given an empty value. The command
// must have them already.
std::shared_ptr<const std::set<std::string>> watch_for_empty(CLI::App& command,
                                                             const std::vector<std::string>& flags);

// Fails with `usage` unless there are none.
CommandResult<Done> refuse_empty(const std::set<std::string>& flags);

}  // namespace quorate::cli
