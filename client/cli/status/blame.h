// Nodes that lied: their proofs are kept, shown, checked, and cleared.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/cli/base/arguments.h"
#include "client/coordinator/report.h"
#include "client/home/blames.h"
#include "client/operations/signing/blame.h"

namespace quorate::cli {

// `quorate audit verify --blame FILE`: from the file alone. Where a home is at hand it says, too,
// what the roster calls the liar, and whether the root is the one that is pinned here.
[[nodiscard]] CommandResult<Exit> verify_blame(const Path& file, const Common& common,
                                               const Console& console);

}  // namespace quorate::cli
