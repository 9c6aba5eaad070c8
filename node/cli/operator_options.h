// The options and help texts of the commands that an operator uses while the node runs.

#pragma once

#include <map>

#include "node/cli/commands.h"
#include "node/cli/owner.h"

namespace CLI {
class App;
}

namespace quorate::node {

// The commands of commands.h, by their place in the command line.
struct Commands {
  using Run = Result<int> (*)(const Arguments&);
  Arguments arguments;
  std::map<const CLI::App*, Run> runs;

  // Each takes DIR first; `directory` is the help for it.
  CLI::App* add(CLI::App* parent, const char* name, const char* help, const char* directory,
                Run run);
  void add_json(CLI::App* command);
};

// For a command that names no file of the caller's. The others call become_owner() themselves.
template <Commands::Run run>
Result<int> as_owner(const Arguments& arguments) {
  QUORATE_CHECK(become_owner(arguments.directory));
  return run(arguments);
}

void add_operator_commands(CLI::App& app, Commands& all);

}  // namespace quorate::node
