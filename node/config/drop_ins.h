// What people.d adds to node.toml. Inside node/config only.

#pragma once

#include <span>

#include "node/config/config.h"

namespace quorate::config {

// Adds their clients and roles. Fails if a name, key or client identity is somebody else's.
[[nodiscard]] Status add_people(std::span<const PersonFile> people, NodeConfig& config);

}  // namespace quorate::config
