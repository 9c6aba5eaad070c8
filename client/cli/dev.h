// `quorate dev`: starts and stops a quorum on this machine, for trying Quorate out.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_dev(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
