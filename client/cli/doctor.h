// `quorate doctor`.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_doctor(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
