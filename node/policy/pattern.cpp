#include "node/policy/pattern.h"

#include <vector>

namespace quorate::policy {

// The pattern as a machine that is in several places at once: no text, however long, makes it go
// back.
bool fits_pattern(std::string_view text, std::string_view pattern, std::string_view stops) {
  const std::size_t end = pattern.size();
  const auto is_star = [&](std::size_t place) { return place < end && pattern[place] == '*'; };
  // A star may stand for nothing.
  const auto pass_stars = [&](std::vector<bool>& places) {
    for (std::size_t place = 0; place < end; ++place) {
      if (places[place] && is_star(place)) places[place + 1] = true;
    }
  };
  std::vector<bool> places(end + 1, false);
  places[0] = true;
  pass_stars(places);
  for (const char c : text) {
    std::vector<bool> next(end + 1, false);
    for (std::size_t place = 0; place < end; ++place) {
      if (!places[place]) continue;
      if (!is_star(place)) {
        if (pattern[place] == c) next[place + 1] = true;
      } else if (stops.find(c) == std::string_view::npos || is_star(place + 1)) {
        next[place] = true;  // it takes this one, and may take more
      }
    }
    pass_stars(next);
    places = std::move(next);
  }
  return places[end];
}

}  // namespace quorate::policy
