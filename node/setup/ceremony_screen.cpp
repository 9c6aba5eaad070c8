#include "node/setup/ceremony_screen.h"

#include <algorithm>
#include <array>

#include "platform/text/strings.h"

namespace quorate::setup {

namespace {

constexpr std::array<std::string_view, 6> shared_labels = {
    "  before ", "  after ", "  leaves ", "  comes ", "  WARNING ", "  asked by "};

struct SameChange {
  std::string shared;
  std::vector<std::string> own;  // of each ceremony
  const ceremony::Shown* first;
};

SameChange taken_apart(const ceremony::Shown& summary) {
  std::string_view rest = summary.text;
  std::string_view title = take_until(rest, '\n');
  SameChange parts{std::string(take_until(title, ';')) + "\n", {""}, &summary};
  while (!rest.empty()) {
    const std::string_view line = take_until(rest, '\n');
    const bool is_shared = std::ranges::any_of(
        shared_labels, [&](std::string_view label) { return line.starts_with(label); });
    (is_shared ? parts.shared : parts.own.front()).append(line) += '\n';
  }
  if (!title.empty()) parts.own.front().append(10, ' ').append(title) += '\n';
  return parts;
}

}  // namespace

std::string ceremony_screen(const std::vector<ceremony::Shown>& ceremonies) {
  std::vector<SameChange> changes;
  for (const ceremony::Shown& summary : ceremonies) {
    SameChange parts = taken_apart(summary);
    const auto same = std::ranges::find(changes, parts.shared, &SameChange::shared);
    if (same == changes.end()) {
      changes.push_back(std::move(parts));
    } else {
      same->own.push_back(std::move(parts.own.front()));
    }
  }
  std::string screen;
  if (changes.size() > 1) {
    screen = std::to_string(ceremonies.size()) + " ceremonies wait. They make " +
             std::to_string(changes.size()) + " DIFFERENT changes: read each.\n";
  }
  for (const SameChange& change : changes) {
    if (!screen.empty()) screen += '\n';
    if (change.own.size() == 1) {
      screen += change.first->text;
      continue;
    }
    screen +=
        std::to_string(change.own.size()) + " ceremonies make the same change.\n" + change.shared;
    for (const std::string& own : change.own) screen += "\n" + own;
  }
  return screen;
}

}  // namespace quorate::setup
