// What the status page and the metrics say of a node's database and archive.

#pragma once

#include "node/ledger/upkeep.h"
#include "proto/status/overview.h"

namespace quorate::node {

status::Extras extras_of_storage(const Upkeep::Figures& figures, std::uint64_t now_ms);

}  // namespace quorate::node
