// `quorate certs`.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_certs(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
