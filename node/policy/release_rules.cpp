// What a profile says of releases.

#include <algorithm>

#include "node/policy/pattern.h"
#include "node/policy/rules.h"
#include "proto/release/apt.h"
#include "proto/release/git_tag.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"
#include "proto/statement/describe.h"
#include "proto/statement/release.h"

namespace quorate::policy {

namespace {

Breach not_released(const Case& asked, const std::string& key, const std::string& why) {
  return breach(asked, std::string(word(asked.profile.kind)) + "." + key, Code::field_not_allowed,
                key + ": " + why);
}

Check check_listed(const Case& asked, const std::string& key, const std::string& name) {
  const auto list = asked.profile.release->lists.find(key);
  if (list == asked.profile.release->lists.end()) return std::nullopt;
  for (const std::string& allowed : list->second) {
    if (ReleaseRules::has_patterns(key) ? fits_pattern(name, allowed, "/ ") : name == allowed)
      return std::nullopt;
  }
  return not_released(asked, key,
                      "profile " + asked.profile.name + " does not allow `" + name + "`, only " +
                          listed(list->second));
}

Check check_apt(const Case& asked, const release::AptRelease& apt) {
  const ReleaseRules& rules = *asked.profile.release;
  for (const std::string& suite : apt.suites) {
    if (Check wrong = check_listed(asked, "suites", suite)) return wrong;
  }
  if (Check wrong = check_listed(asked, "origins", apt.field("Origin").value_or(""))) return wrong;
  if (asked.facts.statement.not_before - apt.date > *rules.max_age_s) {
    return not_released(asked, "max_age",
                        "Date is more than " + format_duration(*rules.max_age_s) +
                            " before the request: make Release anew");
  }
  if (rules.max_validity_s &&
      (!apt.valid_until || *apt.valid_until - apt.date > *rules.max_validity_s)) {
    return not_released(asked, "max_validity",
                        "Release needs a Valid-Until at most " +
                            format_duration(*rules.max_validity_s) + " after its Date");
  }
  return std::nullopt;
}

std::string how_to_replace(const Case& asked) {
  for (const Profile& other : asked.contents.profiles) {
    if (other.root == asked.profile.root && other.release && !other.release->final_after_s)
      return "profile " + other.name + " can replace it";
  }
  return "only a profile with final_after = \"never\" could replace it";
}

}  // namespace

Check check_release(const Case& asked) {
  if (!asked.profile.release) return std::nullopt;
  const statement::Statement& statement = asked.facts.statement;
  if (const auto* info = std::get_if<nix::PathInfo>(&statement.body))
    return check_listed(asked, "paths", info->name());
  if (const auto* file = std::get_if<minisign::File>(&statement.body)) {
    const std::uint64_t most = asked.profile.release->max_size.value_or(UINT64_MAX);
    if (file->size > most)
      return not_released(asked, "max_size",
                          "the file has more than " + std::to_string(most) + " bytes");
    return check_listed(asked, "comments", file->comment);
  }
  const std::string_view text = release_text(statement);
  if (statement.kind == statement::Kind::apt) return check_apt(asked, *release::parse_apt(text));
  if (statement.kind == statement::Kind::rpm) {
    const release::RpmHeader header = *release::parse_rpm_header(bytes_of(text));
    if (Check wrong = check_listed(asked, "packages", header.name)) return wrong;
    return check_listed(asked, "architectures", header.architecture);
  }
  for (const auto& [name, content] : released_names(statement)) {
    if (Check wrong =
            check_listed(asked, statement.kind == statement::Kind::git ? "tags" : "files", name))
      return wrong;
  }
  return std::nullopt;
}

Check check_final(const Case& asked) {
  const auto& rules = asked.profile.release;
  if (!rules || !rules->final_after_s || !asked.facts.released) return std::nullopt;
  for (const auto& [name, content] : released_names(asked.facts.statement)) {
    const auto found = asked.facts.released(name);
    if (!found) return Breach{found.error(), "final_after", asked.profile.line};
    const std::optional<store::ReleasedName>& before = *found;
    if (!before || before->content == content) continue;
    // A clock that was set back opens nothing again.
    const std::uint64_t now_s = asked.facts.now_s;
    if (now_s >= before->since_s && now_s - before->since_s < *rules->final_after_s) continue;
    return not_released(asked, "final_after",
                        name + " was first approved on " + statement::utc(before->since_s) +
                            " and takes no other content: release a new version; " +
                            how_to_replace(asked));
  }
  return std::nullopt;
}

}  // namespace quorate::policy
