// `quorate audit verify --blame FILE`: checks the proof that a node lied.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

// The file alone is enough. If there is a home, the output also has the node's name in the roster,
// and says whether the root is the one that is pinned here.
CommandResult<Exit> verify_blame(const Path& file, const Common& common, const Console& console);

}  // namespace quorate::cli
