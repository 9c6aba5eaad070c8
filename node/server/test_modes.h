// Nodes that misbehave on purpose: rude ones, and those with a planted bug. Nobody far away may depend on one.

#pragma once

#include "node/server/rude_service.h"
#include "node/server/run.h"
#include "node/server/server.h"

namespace quorate::node {

// Before anything is read or written that a bug could spoil. `configuration` for such a node unless `host` is loopback.
[[nodiscard]] Status begin_test_modes(const RunOptions& options, const std::string& host);

// Has `listening` go away and come back when `rude` says so.
void start_rudeness(server::RudeService& rude, server::Server& listening, std::uint64_t seed);

}  // namespace quorate::node
