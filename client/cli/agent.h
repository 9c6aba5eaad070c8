// `quorate agent`: an SSH agent that gets certificates and signatures from the quorum.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_agent(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
