// nlohmann's library parses any depth, and then copies, compares and writes a value by recursion.
// So JSON that we have not just written ourselves is measured first:
//
//   const json value = json::parse(unless_too_deep(text), nullptr, false);

#pragma once

#include <cstddef>
#include <string_view>

namespace quorate {

inline constexpr std::size_t max_json_levels = 64;

// The text; or an empty one, which is not JSON, where arrays and objects nest deeper than that.
inline std::string_view unless_too_deep(std::string_view text) {
  std::size_t levels = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"') {
      is_in_string = !is_in_string;
    } else if (is_in_string) {
      if (c == '\\') ++i;
    } else if (c == '[' || c == '{') {
      if (++levels > max_json_levels) return text.substr(0, 0);
    } else if ((c == ']' || c == '}') && levels > 0) {
      --levels;
    }
  }
  return text;
}

}  // namespace quorate
