// quorate introduce: a client makes itself known to those who run the nodes.

#pragma once

#include "client/cli/base/arguments.h"

namespace quorate::cli {

void add_introduce(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
