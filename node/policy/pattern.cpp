#include "node/policy/pattern.h"

#include <vector>

namespace quorate::policy {

// The pattern as a machine that is in several places at once: no text, however long, makes it go
// back.
bool fits_pattern(std::string_view text, std::string_view pattern, std::string_view stops) {
  const std::size_t end = pattern.size();
  const auto is_star = [&](std::size_t index) { return index < end && pattern[index] == '*'; };
  // A star may stand for nothing.
  const auto pass_stars = [&](std::vector<bool>& positions) {
    for (std::size_t index = 0; index < end; ++index) {
      if (positions[index] && is_star(index)) positions[index + 1] = true;
    }
  };
  std::vector<bool> positions(end + 1, false);
  positions[0] = true;
  pass_stars(positions);
  for (const char c : text) {
    std::vector<bool> next(end + 1, false);
    for (std::size_t index = 0; index < end; ++index) {
      if (!positions[index]) continue;
      if (!is_star(index)) {
        if (pattern[index] == c) next[index + 1] = true;
      } else if (stops.find(c) == std::string_view::npos || is_star(index + 1)) {
        next[index] = true;  // it takes this one, and may take more
      }
    }
    pass_stars(next);
    positions = std::move(next);
  }
  return positions[end];
}

}  // namespace quorate::policy
