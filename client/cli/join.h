// The commands that make and change a home.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_join(CLI::App& program, Chosen& chosen);      // quorate join
void add_defaults(CLI::App& program, Chosen& chosen);  // quorate defaults
void add_roster(CLI::App& program, Chosen& chosen);    // quorate roster add, show, remove

}  // namespace quorate::cli
