// `quorate setup`: roots, timer, alerts.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_setup(CLI::App& program, Chosen& chosen);

// The command under `quorate setup` that has a file of its own.
void add_setup_timer(CLI::App& setup, Chosen& chosen);

}  // namespace quorate::cli
