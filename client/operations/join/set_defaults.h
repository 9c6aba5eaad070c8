// Changes a home's defaults to values that a person typed.

#pragma once

#include <vector>

#include "client/operations/base/client.h"

namespace quorate::operations {

// A key's file is named from the working directory, and must exist. One in the home is stored by its
// name there, so that the home can be moved. Writes all changes or none, and returns the defaults as
// they are then. Fails with `usage` for an unknown key or a wrong value.
[[nodiscard]] CommandResult<home::Defaults> set_defaults(const home::Home& home,
                                                         std::vector<home::DefaultChange> changes);

}  // namespace quorate::operations
