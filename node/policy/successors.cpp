// [[successor]]: one root replaces another, and the old root's profiles judge for both.

#include <algorithm>
#include <map>

#include "node/policy/load.h"
#include "platform/text/calendar.h"

namespace quorate::policy {
namespace {

// Null at the end of a chain.
const details::Successor* successor_of(const std::string& root, const Contents& contents) {
  const auto found = std::ranges::find(contents.successors, root, &details::Successor::root);
  return found == contents.successors.end() ? nullptr : &*found;
}

Result<std::uint64_t> read_renewals_from(Section& section) {
  if (!section.has("renewals_from")) return std::uint64_t{0};
  std::string text = section.text("renewals_from").value_or("");
  if (text.size() == std::string_view("2027-01-31").size()) text += "T00:00:00Z";
  const std::uint64_t seconds = calendar::from_rfc3339(text).value_or(0);
  if (seconds != 0) return seconds;
  return section.expected(
      "renewals_from", "a date or time in quotes, like \"2027-01-31\" or \"2027-01-31T12:00:00Z\"");
}

}  // namespace

Status read_successor(Section& section, const std::string& file, Contents& contents) {
  details::Successor successor{};
  QUORATE_TRY(successor.root, read_name(section, "root"));
  QUORATE_TRY(successor.by, read_name(section, "by"));
  QUORATE_TRY(successor.renewals_from, read_renewals_from(section));
  QUORATE_CHECK(section.finish());
  const auto [first, is_new] =
      contents.places.emplace("successor " + successor.root, Place{file, section.line()});
  if (!is_new) {
    return section.expected("root", "one successor for each root: " + successor.root +
                                        " has one in " + first->second.text());
  }
  if (contents.successors.size() == details::most_successors) {
    return section.wrong("a policy has at most " + std::to_string(details::most_successors) +
                         " [[successor]] sections");
  }
  std::string chain = successor.root + " -> " + successor.by;
  for (std::string last = successor.by; last != successor.root;) {
    const details::Successor* next = successor_of(last, contents);
    if (next == nullptr) {
      contents.successors.push_back(std::move(successor));
      return Done{};
    }
    last = next->by;
    chain += " -> " + last;
  }
  return section.expected("by", "a newer root, not a cycle: " + chain);
}

Status settle_successors(Contents& contents) {
  std::ranges::sort(contents.successors, {}, &details::Successor::root);
  std::map<std::string, const Profile*> first_of;  // a profile that judges for each root
  for (const Profile& profile : contents.profiles) first_of.emplace(profile.root, &profile);
  for (Profile& profile : contents.profiles) {
    for (const details::Successor* step = successor_of(profile.root, contents); step != nullptr;
         step = successor_of(step->by, contents)) {
      profile.later_roots.push_back(step->by);
      const Profile& other = *first_of.emplace(step->by, &profile).first->second;
      if (statement::purpose(other.kind) == statement::purpose(profile.kind)) continue;
      return fail(Code::configuration, contents.places.at("successor " + step->root).text() +
                                           ": `by`: expected a root of the purpose " +
                                           std::string(statement::purpose(profile.kind)) + ": `" +
                                           step->by + "` has the purpose " +
                                           std::string(statement::purpose(other.kind)) +
                                           " because of the profile " + other.name);
    }
  }
  // The old root's profiles may have been moved to the new one, while clients still follow.
  for (const details::Successor& successor : contents.successors) {
    bool has_profile = first_of.contains(successor.root);
    for (const details::Successor* step = &successor; step != nullptr && !has_profile;
         step = successor_of(step->by, contents)) {
      has_profile = first_of.contains(step->by);
    }
    if (has_profile) continue;
    return fail(Code::configuration, contents.places.at("successor " + successor.root).text() +
                                         ": `root`: expected a root that a profile names, not `" +
                                         successor.root + "`");
  }
  return Done{};
}

}  // namespace quorate::policy
