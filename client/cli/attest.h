// `quorate attest`, `quorate verify` and `quorate policy lint`.

#pragma once

#include "client/cli/arguments.h"
#include "client/operations/attest/verify_attestations.h"

namespace quorate::cli {

void add_attest(CLI::App& program, Chosen& chosen);
void add_verification(CLI::App& program, Chosen& chosen);
void add_policy_lint(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
