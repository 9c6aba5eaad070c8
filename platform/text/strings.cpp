#include "platform/text/strings.h"

#include <cstddef>

namespace quorate::text {
namespace {

// Dashes are not what tells options apart: -root is close to --root.
std::string_view without_dashes(std::string_view word) {
  return word.substr(std::min(word.find_first_not_of('-'), word.size()));
}

}  // namespace

std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before_last;
  std::vector<std::size_t> last(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) last[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::vector<std::size_t> row(b.size() + 1, i);
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t changed = last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, changed});
      const bool are_transposed = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (are_transposed) row[j] = std::min(row[j], before_last[j - 2] + 1);
    }
    before_last = std::move(last);
    last = std::move(row);
  }
  return last.back();
}

std::string nearest_spelling(std::string_view word, const std::vector<std::string>& known) {
  const std::string_view misspelled = without_dashes(word);
  std::string closest;
  std::size_t fewest = std::max<std::size_t>(1, misspelled.size() / 3) + 1;
  for (const std::string& name : known) {
    const std::string_view right = without_dashes(name);
    const bool is_begun = misspelled.size() > 1 && right.starts_with(misspelled);
    const std::size_t slips = is_begun ? 1 : edit_distance(misspelled, right);
    // Of a single letter everything else is one slip away.
    if (slips >= fewest || slips >= right.size()) continue;
    fewest = slips;
    closest = name;
  }
  return closest;
}

}  // namespace quorate::text
