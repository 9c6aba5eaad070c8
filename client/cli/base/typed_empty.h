// An empty value is most often a variable that a script has not set, and must not mean "the default".

#pragma once

#include <set>

#include "client/cli/base/arguments.h"

namespace quorate::cli {

// Once the line is parsed, it holds those of `flags` that were given an empty value. The command must
// have them already.
std::shared_ptr<const std::set<std::string>> watch_for_empty(CLI::App& command,
                                                             const std::vector<std::string>& flags);

// Fails with `usage` unless there are none.
[[nodiscard]] CommandResult<Done> refuse_empty(const std::set<std::string>& flags);

}  // namespace quorate::cli
