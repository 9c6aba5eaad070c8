// The readers of what only a large node sets: the keys of its database, and `[limits]`. Inside
// node/config only.

#pragma once

#include <string>
#include <vector>

#include "node/config/config.h"
#include "platform/text/settings.h"

namespace quorate::config {

[[nodiscard]] Status read_database(settings::Section& top, NodeConfig& config);
[[nodiscard]] Status read_limits(settings::Section& top, const std::string& file,
                                 NodeConfig& config);

// Takes into `running` what a reload can change, and returns the other keys that differ:
// "limits.queue".
std::vector<std::string> apply_limits(Limits& running, const Limits& wanted);

}  // namespace quorate::config
