// Nodes that misbehave on purpose: rude ones, and those with a planted bug. Nobody far away may depend on one.

#pragma once

#include <functional>

#include "node/program/run.h"

namespace quorate::node {

// Before anything is read or written that a bug could spoil. `configuration` for such a node unless `host` is loopback.
[[nodiscard]] Status begin_test_modes(const RunOptions& options, const std::string& host,
                                      const std::function<Result<bool>()>& is_loopback);

}  // namespace quorate::node
