#include "node/server/clocks.h"

#include "crypto/base/invariant.h"

namespace quorate::node {

std::int64_t read_clock_us(clockid_t clock) {
  timespec time{};
  QUORATE_INVARIANT(clock_gettime(clock, &time) == 0);
  return std::int64_t{time.tv_sec} * 1'000'000 + time.tv_nsec / 1000;
}

namespace {

std::int64_t read_clock_ms(clockid_t clock) { return read_clock_us(clock) / 1000; }

}  // namespace

Now read_clocks() {
  const std::int64_t wall = read_clock_ms(CLOCK_REALTIME);
  return {static_cast<std::uint64_t>(wall),
          {read_clock_ms(CLOCK_MONOTONIC), wall - read_clock_ms(CLOCK_BOOTTIME)}};
}

}  // namespace quorate::node
