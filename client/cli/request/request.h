// `quorate request`, `approve` and `decline`: work with requests that were saved or wait at the nodes.

#pragma once

#include "client/cli/base/arguments.h"

namespace quorate::cli {

void add_request(CLI::App& program, Chosen& chosen);
// `approve` and `decline`
void add_approve(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
