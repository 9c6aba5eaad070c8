// The one way in which files and options write a length of time.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace quorate {

struct ParsedDuration {
  std::uint64_t seconds = 0;
  std::uint64_t nanoseconds = 0;  // below a second
};

inline constexpr std::uint64_t common_year_s = std::uint64_t{365} * 86'400;

// "90s", "1.5h", "1h30m", "12h0m0s": numbers of at most ten digits and three decimals, each
// followed by one of ns, us, ms, s, m, h, d, w and y.
std::optional<ParsedDuration> parse_duration(std::string_view text,
                                             std::uint64_t year_s = common_year_s);

// The same, if it is a whole number of seconds.
std::optional<std::uint64_t> parse_duration_s(std::string_view text);

}  // namespace quorate
