// Compares what a pull has fetched with the checkpoints that other commands of this home have seen.

#pragma once

#include <optional>
#include <string>

#include "client/audit/pull.h"
#include "client/home/home.h"

namespace quorate::operations {

// The newest that the home has seen. Empty if there is none, or it can't be read.
std::string seen_note(const home::Home& home, const audit::Node& node);

// Remembers the checkpoint, or finds that the ledger has shrunk. `seen_before` is seen_note() from
// before the node was asked: a larger checkpoint that was seen since then may well be a later one.
[[nodiscard]] Result<std::optional<audit::Finding>> see_pulled(const home::Home& home,
                                                               const audit::Node& node,
                                                               const audit::Held& pulled,
                                                               const std::string& seen_before);

}  // namespace quorate::operations
