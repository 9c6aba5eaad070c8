// The machine's clocks. For drivers: a core is told the time.

#pragma once

#include <cstdint>
#include <ctime>

#include "crypto/base/invariant.h"

namespace quorate {

inline std::int64_t read_clock_us(clockid_t clock) {
  timespec time{};
  QUORATE_INVARIANT(clock_gettime(clock, &time) == 0);
  return std::int64_t{time.tv_sec} * 1'000'000 + time.tv_nsec / 1000;
}

inline std::uint64_t unix_ms() {
  return static_cast<std::uint64_t>(read_clock_us(CLOCK_REALTIME) / 1000);
}
inline std::uint64_t unix_s() { return unix_ms() / 1000; }
// It never goes back, and is the same for all processes of the machine.
inline std::uint64_t steady_ms() {
  return static_cast<std::uint64_t>(read_clock_us(CLOCK_MONOTONIC) / 1000);
}

}  // namespace quorate
