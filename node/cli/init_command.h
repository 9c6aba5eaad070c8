// `quorate-node init`: its options, the files that they name, and what it prints.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/server/init.h"

namespace CLI {
class App;
}

namespace quorate::node {

struct InitArguments {
  InitOptions options;
  std::string operator_key, adopt;  // files
  std::vector<std::string> admins, timers;
  std::optional<std::string> domain;
  std::string web, on_waiting;
  std::string card;  // to write
  bool if_missing = false;
  bool is_answered = false;
  bool as_json = false;
};

void add_init(CLI::App& app, InitArguments& arguments);
// Its exit code, as in commands.h.
Result<int> run_init(const InitArguments& arguments);

}  // namespace quorate::node
