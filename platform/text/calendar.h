// Unix seconds as people read them.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::text {

inline constexpr std::uint64_t last_second = 253'402'300'799;  // of the year 9999

// `2026-01-01 00:00:00 UTC`, for seconds up to last_second; the bare number beyond.
std::string utc(std::uint64_t seconds);

// `2026-01-01T00:00:00Z`. What is after last_second stands as that.
std::string rfc3339(std::uint64_t seconds);
// With any offset; parts of a second are dropped. None for other texts, and for times before 1970.
std::optional<std::uint64_t> from_rfc3339(std::string_view text);

// `3 min`, `2 h 5 min`, `4 days`
std::string format_span(std::uint64_t seconds);

}  // namespace quorate::text
