// The machine's clocks, for the core that reads none.

#pragma once

#include "node/core/core.h"
#include "platform/os/clock.h"

namespace quorate::node {

inline Now read_clocks() {
  const std::int64_t wall = read_clock_us(CLOCK_REALTIME) / 1000;
  return {static_cast<std::uint64_t>(wall),
          {read_clock_us(CLOCK_MONOTONIC) / 1000, wall - read_clock_us(CLOCK_BOOTTIME) / 1000}};
}

}  // namespace quorate::node
