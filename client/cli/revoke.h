// What `quorate revoke` prints. Other commands that revoke print the same.

#pragma once

#include "client/cli/arguments.h"
#include "client/operations/revocation/revoke.h"

namespace quorate::cli {

// Also its failure, if it has one. `json` has further members for the result.
Exit print_revocation(const Console& console, const Revocation& done, Json json = Json::object());

}  // namespace quorate::cli
