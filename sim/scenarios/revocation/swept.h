// One command that is killed at a chosen step, or whose node loses power at a chosen operation.
// Given again, from the same home or an empty one, it must end with 0, and P17 to P19 must hold.

#pragma once

#include "sim/scenarios/swept.h"

namespace quorate::sim::lists {

enum class SweptCommand { revoke, reshare, repair };

// The command's steps count as the operations of a sixth host.
inline constexpr std::size_t place_of_command = 5;

SweptRun run_swept(SweptCommand command, Seed seed, const std::optional<CrashPoint>& point);

}  // namespace quorate::sim::lists
