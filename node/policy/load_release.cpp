// [profile.apt], [profile.git], [profile.sums], [profile.rpm], [profile.minisign], [profile.nix].

#include "node/policy/load.h"
#include "proto/statement/release.h"

namespace quorate::policy {

namespace {

constexpr Longest longest_for_releases{std::uint64_t{3660} * 86'400, "3660d"};

Status read_names(settings::Section& section, const std::string& key, ReleaseRules& rules) {
  QUORATE_TRY(const auto items, read_list(section, key, "one name"));
  for (const settings::Item& item : items) {
    if (item.text.empty() || item.text.size() > 255 || !is_printable(item.text))
      return section.expected(key, item, "1 to 255 characters of printable ASCII");
    if (!ReleaseRules::has_patterns(key) && item.text.find('*') != std::string::npos)
      return section.expected(key, item, "exact names: this list has no patterns");
    if (key == "paths" && item.text.find('/') != std::string::npos)
      return section.expected(key, item, "the name behind a store path's hash, like \"hello-*\"");
    if (key == "tags" && item.text.starts_with("refs/tags/"))
      return section.expected(key, item, "names without refs/tags/");
    rules.lists[key].push_back(item.text);
  }
  return Done{};
}

Status read_apt(settings::Section& section, ReleaseRules& rules) {
  QUORATE_CHECK(read_names(section, "suites", rules));
  if (section.has("origins")) QUORATE_CHECK(read_names(section, "origins", rules));
  rules.max_age_s = 86'400;
  if (section.has("max_age")) {
    QUORATE_TRY(rules.max_age_s, read_duration(section, "max_age", longest_for_releases));
  }
  if (section.has("max_validity")) {
    QUORATE_TRY(rules.max_validity_s, read_duration(section, "max_validity", longest_for_releases));
  }
  return Done{};
}

Status read_final_after(settings::Section& section, statement::Kind kind, ReleaseRules& rules) {
  if (!section.has("final_after")) {
    // An hour for a pipeline that runs twice. Many names of files hold no version.
    if (kind != statement::Kind::sums) rules.final_after_s = 3600;
    return Done{};
  }
  const std::string text = section.text("final_after").value_or("");
  if (text == "never") return Done{};
  const auto seconds = text == "0s" ? Result<std::uint64_t>(0U)
                                    : read_duration(section, "final_after", longest_for_releases);
  if (!seconds)
    return section.expected("final_after", R"(a duration from "0s" to "3660d", or "never")");
  rules.final_after_s = *seconds;
  return Done{};
}

}  // namespace

Status read_release(settings::Section& section, Profile& profile) {
  using statement::Kind;
  ReleaseRules& rules = profile.release.emplace();
  if (profile.kind == Kind::apt) QUORATE_CHECK(read_apt(section, rules));
  if (profile.kind == Kind::git) QUORATE_CHECK(read_names(section, "tags", rules));
  if (profile.kind == Kind::sums) QUORATE_CHECK(read_names(section, "files", rules));
  if (profile.kind == Kind::nix) QUORATE_CHECK(read_names(section, "paths", rules));
  if (profile.kind == Kind::rpm) {
    QUORATE_CHECK(read_names(section, "packages", rules));
    if (section.has("architectures")) QUORATE_CHECK(read_names(section, "architectures", rules));
  }
  if (profile.kind == Kind::minisign) {
    QUORATE_CHECK(read_names(section, "comments", rules));
    if (section.has("max_size")) {
      QUORATE_TRY(rules.max_size, section.size_bytes("max_size"));
    }
  }
  if (has_names(profile.kind)) QUORATE_CHECK(read_final_after(section, profile.kind, rules));
  return section.finish();
}

}  // namespace quorate::policy
