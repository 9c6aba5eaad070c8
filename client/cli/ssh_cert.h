// `quorate ssh-cert`: issues SSH certificates.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_ssh_cert(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
