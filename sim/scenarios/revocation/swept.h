// One command that is killed at a chosen step, or whose node loses power at a chosen operation.
// Given again, from the same home or an empty one, it must end with 0, and P17 to P19 must hold.

#pragma once

#include "sim/scenarios/revocation/quorum.h"

namespace quorate::sim::lists {

enum class SweptCommand { revoke, reshare, repair };

// Where a disk's host stands, the command itself has this place.
inline constexpr std::size_t place_of_command = machine_count;

struct Interruption {
  std::size_t place;
  std::uint64_t operation;  // from 1, at the command's beginning
  Cut cut;
};

struct Swept {
  std::vector<std::uint64_t> operations;  // by place
  bool was_interrupted;
  std::vector<Broken> broken;
};

// After begin_run(seed).
Swept run_swept(SweptCommand command, Seed seed, const std::optional<Interruption>& interruption);

}  // namespace quorate::sim::lists
