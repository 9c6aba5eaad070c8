// `quorate audit`.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_audit(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
