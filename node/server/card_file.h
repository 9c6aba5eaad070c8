// DIR/card: the node's signed card, which `init` and the running node write and `quorate-node card`
// prints.

#pragma once

#include <cstdint>
#include <string>

#include "node/config/config.h"
#include "node/server/keys.h"
#include "proto/wire/node_card.h"

namespace quorate::node {

inline constexpr const char* card_file = "card";

// The text of implied_card(), signed now; empty where there is none. Fails as card::sign().
[[nodiscard]] Result<std::string> signed_card_text(const config::NodeConfig& config,
                                                   const Keys& keys, std::uint64_t issued_s);

}  // namespace quorate::node
