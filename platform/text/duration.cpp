#include "platform/text/duration.h"

#include <algorithm>
#include <array>
#include <string>

#include "platform/text/strings.h"

namespace quorate {
namespace {

constexpr std::uint64_t ns_per_s = 1'000'000'000;
// Canonical JSON holds no more, and callers can convert it to milliseconds.
constexpr std::uint64_t max_seconds = (std::uint64_t{1} << 53) - 1;

struct Unit {
  std::string_view name;
  std::uint64_t nanoseconds;
};

// Removes the leading characters that are among `allowed`, and returns them.
std::string_view take_while(std::string_view& text, std::string_view allowed) {
  const std::string_view prefix = text.substr(0, text.find_first_not_of(allowed));
  text.remove_prefix(prefix.size());
  return prefix;
}

std::optional<std::uint64_t> parse_thousandths(std::string_view number) {
  const std::size_t point = number.find('.');
  const std::string_view whole = number.substr(0, point);
  std::string decimals(point == number.npos ? "0" : number.substr(point + 1));
  if (whole.empty() || whole.size() > 10 || decimals.empty() || decimals.size() > 3)
    return std::nullopt;
  decimals.resize(3, '0');
  return whole_number(std::string(whole) + decimals);
}

}  // namespace

std::optional<ParsedDuration> parse_duration(std::string_view text, std::uint64_t year_s) {
  const auto units = std::to_array<Unit>({{"ns", 1},
                                          {"us", 1000},
                                          {"ms", 1'000'000},
                                          {"s", ns_per_s},
                                          {"m", 60 * ns_per_s},
                                          {"h", 3600 * ns_per_s},
                                          {"d", 86'400 * ns_per_s},
                                          {"w", 604'800 * ns_per_s},
                                          {"y", year_s * ns_per_s}});
  if (text.empty()) return std::nullopt;
  ParsedDuration total;
  while (!text.empty()) {
    const auto thousandths = parse_thousandths(take_while(text, "0123456789."));
    const auto* const unit = std::ranges::find(units, take_while(text, "nusmhdwy"), &Unit::name);
    if (!thousandths || unit == units.end()) return std::nullopt;
    const std::uint64_t whole = *thousandths / 1000;
    total.nanoseconds +=
        whole * (unit->nanoseconds % ns_per_s) + *thousandths % 1000 * (unit->nanoseconds / 1000);
    total.seconds += whole * (unit->nanoseconds / ns_per_s) + total.nanoseconds / ns_per_s;
    total.nanoseconds %= ns_per_s;
    if (total.seconds > max_seconds) return std::nullopt;
  }
  return total;
}

std::optional<std::uint64_t> parse_duration_s(std::string_view text) {
  const std::optional<ParsedDuration> parsed = parse_duration(text);
  if (!parsed || parsed->nanoseconds != 0) return std::nullopt;
  return parsed->seconds;
}

}  // namespace quorate
