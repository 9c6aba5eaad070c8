// What a node answered to a request, in a few words for people who read a trace.

#pragma once

#include <string>

#include "node/core/core.h"

namespace quorate::sim {

// `approved, leaf 41 -> partial`, `refused: this root needs the word of one of approvers`
std::string formatted(const node::Answer& answer);

}  // namespace quorate::sim
