// The states that a node reports by name in proto/wire/quorate.proto. A newer node may send other
// names, so a reader holds each state in an `OpenEnum`.

#pragma once

#include <string_view>

#include "crypto/base/open_enum.h"

namespace quorate::wire {

// The state of a node's share of a root. If the HSM can't open the share, the node sends a sentence
// that explains why instead of one of these names.
QUORATE_NAMED_ENUM(RootState, active, retiring, retired, removed, share_missing, handover_pending,
                   rolled_back);

// The state of a ceremony at a node (docs/protocol/ceremonies.md). `removed` occurs only in the
// response to a signed transcript, and `taken` and `taken_back` only in that to a retirement.
QUORATE_NAMED_ENUM(CeremonyState, hello_sent, dealt, confirmed, active, aborted, spoiled,
                   superseded, removed, taken, taken_back);

// The state of one process of a node on PostgreSQL. node/replication/states.toml explains each.
QUORATE_NAMED_ENUM(ReplicaState, serving, silent, joining, waiting, halted, other_settings,
                   clock_off, unknown);

// The value of `custody_state` while a node can use its keys. Any other text describes a problem.
inline constexpr std::string_view custody_ready = "ready";

}  // namespace quorate::wire
