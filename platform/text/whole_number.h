#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

namespace quorate {

// Nothing unless all of `text` is one number that fits the type. Leading zeros are allowed.
template <typename Number = std::uint64_t>
std::optional<Number> whole_number(std::string_view text, int base = 10) {
  Number number = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data(), end, number, base);
  if (error != std::errc() || stopped != end) return std::nullopt;
  return number;
}

}  // namespace quorate
