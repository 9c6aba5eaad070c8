// `quorate request` and `quorate approve`: work with saved requests.

#pragma once

#include "client/cli/base/arguments.h"

namespace quorate::cli {

void add_request(CLI::App& program, Chosen& chosen);
void add_approve(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
