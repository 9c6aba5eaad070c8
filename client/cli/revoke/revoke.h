// `quorate revoke` and `quorate krl`.

#pragma once

#include "client/cli/base/arguments.h"

namespace quorate::cli {

void add_revoke(CLI::App& program, Chosen& chosen);
void add_krl(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
