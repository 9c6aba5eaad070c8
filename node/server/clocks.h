// The machine's clocks, for the core that reads none.

#pragma once

#include <ctime>

#include <cstdint>

#include "node/core/core.h"

namespace quorate::node {

std::int64_t read_clock_us(clockid_t clock);
Now read_clocks();

}  // namespace quorate::node
