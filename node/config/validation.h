// The reader of `[validation]`. Inside node/config only.

#pragma once

#include "node/config/config.h"
#include "platform/text/settings.h"

namespace quorate::config {

// After the node's name was read.
[[nodiscard]] Status read_validation(settings::Section& file, NodeConfig& config);

}  // namespace quorate::config
