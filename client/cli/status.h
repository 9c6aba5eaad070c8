// `quorate status`, `quorate blame` and `quorate introduce`.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_status(CLI::App& program, Chosen& chosen);
void add_blame(CLI::App& program, Chosen& chosen);
void add_introduce(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
