// `quorate trust`.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_trust(CLI::App& program, Chosen& chosen);

// The flag --to.
void add_copy(CLI::App& command, std::optional<Path>& to);

}  // namespace quorate::cli
