// Everything that goes wrong in runs: how often, and for how long. What a kind does to the hosts
// stands in chaos.cpp, by its name; what a disk, a token or the network can suffer, in their modules.

#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "sim/world/queue.h"

namespace quorate::sim {

struct FaultKind {
  const char* name;
  const char* about;    // for people
  bool is_destructive;  // on in one run of four, otherwise of two
  std::size_t most;     // of a run
  Time longest;         // how long one lasts at the most
  std::uint64_t value_from, value_to;
};

std::span<const FaultKind> fault_kinds();

}  // namespace quorate::sim
