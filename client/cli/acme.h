// `quorate acme account`: an ACME account's THUMB and the records that name it, from its key alone.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_acme(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
