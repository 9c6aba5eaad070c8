// `quorate login`: an SSH certificate for whom the identity provider vouches.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_login(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
