// Unix seconds as people read them.

#pragma once

#include <cstdint>
#include <string>

namespace quorate::calendar {

inline constexpr std::uint64_t last_second = 253'402'300'799;  // of the year 9999

// `2026-01-01 00:00:00 UTC`, for seconds up to last_second; the bare number beyond.
std::string utc(std::uint64_t seconds);

}  // namespace quorate::calendar
