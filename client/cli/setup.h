// `quorate setup`: roots, timer, alerts.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_setup(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
