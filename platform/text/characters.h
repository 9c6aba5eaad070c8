// What texts are made of. ASCII, whatever the locale.

#pragma once

#include <algorithm>
#include <string_view>

namespace quorate {

inline bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Of a hexadecimal digit in either case; -1 for other characters.
inline int hex_value(char c) {
  if (is_digit(c)) return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}

enum class Letters { lower_case, any_case };

// Whether it has nothing but such letters, digits and `others`.
inline bool is_made_of(std::string_view text, Letters letters, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || is_digit(c) ||
           (letters == Letters::any_case && c >= 'A' && c <= 'Z') ||
           others.find(c) != std::string_view::npos;
  });
}

// Whether `c` stands only between other characters.
inline bool only_separates(char c, std::string_view text) {
  return !text.starts_with(c) && !text.ends_with(c) &&
         std::search_n(text.begin(), text.end(), 2, c) == text.end();
}

}  // namespace quorate
