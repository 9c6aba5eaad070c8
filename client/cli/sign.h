// `quorate sign`: signs files and releases.

#pragma once

#include "client/cli/arguments.h"
#include "client/operations/releases/release_output.h"

namespace quorate::cli {

void add_sign(CLI::App& program, Chosen& chosen);

// --inline, --beside, --tauri and --key-name, which `request sign` takes too.
void add_release_options(CLI::App& command, ReleaseOptions& options);

}  // namespace quorate::cli
