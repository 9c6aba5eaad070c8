// What texts are made of. Inside proto/x509 only.

#pragma once

#include <algorithm>
#include <string_view>

namespace quorate::x509 {

enum class Letters { lower_case, any_case };

// Whether it has nothing but such letters, digits and `others`.
inline bool is_made_of(std::string_view text, Letters letters, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ||
           (letters == Letters::any_case && c >= 'A' && c <= 'Z') ||
           others.find(c) != std::string_view::npos;
  });
}

// Whether `c` stands only between other characters.
inline bool only_separates(char c, std::string_view text) {
  return !text.starts_with(c) && !text.ends_with(c) &&
         std::search_n(text.begin(), text.end(), 2, c) == text.end();
}

}  // namespace quorate::x509
