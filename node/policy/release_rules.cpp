// [profile.apt], .git, .sums, .rpm, .minisign and .nix: the rules for releases.

#include <nlohmann/json.hpp>

#include "node/policy/pattern.h"
#include "node/policy/rules.h"
#include "platform/text/utf8.h"
#include "proto/release/apt.h"
#include "proto/release/git_tag.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"
#include "proto/statement/release.h"
#include "proto/statement/statement.h"

namespace quorate::policy {

using nlohmann::json;

namespace {

// The section of apt, git, sums, rpm, minisign or nix. What a kind does not have is empty.
struct ReleaseRules final : Rules {
  // By their keys: `suites`, `origins`, `tags`, ... One that is absent allows all.
  std::map<std::string, std::vector<std::string>> lists;
  std::optional<std::uint64_t> max_age_s;
  std::optional<std::uint64_t> max_validity_s;
  std::optional<std::uint64_t> max_size;
  std::optional<std::uint64_t> final_after_s;  // none: never

  // Whether the list has patterns, not exact names.
  static bool has_patterns(std::string_view key) {
    return key != "suites" && key != "origins" && key != "architectures";
  }

  json to_json() const override;
  std::string describe(const Profile& profile) const override;
  Check check_after_limits(const Case& context) const override;
};

// In `suites` it allows a Release that names none. Flat repositories have it in their sources line.
constexpr const char* flat_suite = "./";

constexpr Longest longest_for_releases{std::uint64_t{3660} * 86'400, "3660d"};

Status read_names(Section& section, const std::string& key, ReleaseRules& rules) {
  QUORATE_TRY(const auto items, read_list(section, key, "one name"));
  for (const Item& item : items) {
    if (item.text.empty() || item.text.size() > 255 || !utf8::is_printable(item.text))
      return section.expected(key, item, "1 to 255 bytes of printable UTF-8");
    if (!ReleaseRules::has_patterns(key) && item.text.find('*') != std::string::npos)
      return section.expected(key, item, "exact names: `*` is not allowed in this list");
    if (key == "paths" && item.text.find('/') != std::string::npos)
      return section.expected(key, item,
                              "the name that follows the hash in a store path, like \"hello-*\"");
    if (key == "tags" && item.text.starts_with("refs/tags/"))
      return section.expected(key, item, "names without refs/tags/");
    rules.lists[key].push_back(item.text);
  }
  return Done{};
}

Status read_apt(Section& section, ReleaseRules& rules) {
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

Status read_final_after(Section& section, statement::Kind kind, ReleaseRules& rules) {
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

json ReleaseRules::to_json() const {
  json out = lists;
  if (max_age_s) out["max_age"] = *max_age_s;
  if (max_validity_s) out["max_validity"] = *max_validity_s;
  if (max_size) out["max_size"] = *max_size;
  if (final_after_s) out["final_after"] = *final_after_s;
  return out;
}

std::string ReleaseRules::describe(const Profile& profile) const {
  std::string out;
  for (const auto& [key, names] : lists) out += entry(key, listed(names));
  if (max_age_s) out += entry("Date", "at most " + format_duration(*max_age_s) + " old");
  if (max_validity_s)
    out += entry("Valid-Until", "at most " + format_duration(*max_validity_s) + " after it");
  if (max_size)
    out += entry("size", "at most " + std::to_string(*max_size) + " bytes, as the requester says");
  if (!has_names(profile.kind)) return out;
  if (!final_after_s) return out + entry("final", "never: a released name can get other content");
  return out + entry("final", format_duration(*final_after_s) +
                                  " after a name's first approval; for t of n nodes that holds "
                                  "while fewer than 2t - n are corrupt or new");
}

Breach not_released(const Case& context, const std::string& key, const std::string& reason) {
  return breach(context, context.profile.section + "." + key, Code::field_not_allowed,
                key + ": " + reason);
}

Check check_listed(const Case& context, const ReleaseRules& rules, const std::string& key,
                   const std::string& name) {
  const auto list = rules.lists.find(key);
  if (list == rules.lists.end()) return std::nullopt;
  // Scripts trust a signed name, and hand it to shells and commands.
  const bool is_for_scripts = key == "tags" || key == "files";
  const bool is_option = is_for_scripts && name.starts_with('-');
  const std::string plain = utf8::with_plain_blanks(name);
  const auto is_allowed = [&](std::string_view stops) {
    return std::ranges::any_of(list->second, [&](const std::string& allowed) {
      if (!ReleaseRules::has_patterns(key)) return name == allowed;
      if (is_option && !allowed.starts_with('-') && !allowed.starts_with("**")) return false;
      return fits_pattern(name, allowed, stops) &&
             fits_pattern(plain, utf8::with_plain_blanks(allowed), stops);
    });
  };
  if (is_allowed(is_for_scripts ? "/ $`'\"|&;<>" : "/ ")) return std::nullopt;
  const char* const hint = is_allowed("/ ")  ? "; `*` stops at $`'\"|&;<>, and `**` does not"
                           : is_allowed("/") ? "; `*` stops at a blank, and `**` does not"
                           : is_option       ? "; `*` does not match a leading `-`"
                                             : "";
  return not_released(context, key,
                      printable("profile " + context.profile.name + " does not allow `" + name +
                                "`, only " + listed(list->second) + hint));
}

Check check_apt(const Case& context, const ReleaseRules& rules, const release::AptRelease& apt) {
  // apt takes such a Release for any suite.
  if (apt.suites.empty() && check_listed(context, rules, "suites", flat_suite)) {
    return not_released(context, "suites",
                        "Release has neither Suite nor Codename: give apt-ftparchive -o "
                        "APT::FTPArchive::Release::Suite=stable, or add \"./\" to the profile's "
                        "suites for a flat repository");
  }
  for (const std::string& suite : apt.suites) {
    if (Check violation = check_listed(context, rules, "suites", suite)) return violation;
  }
  if (Check violation = check_listed(context, rules, "origins", apt.field("Origin").value_or("")))
    return violation;
  if (context.facts.statement.not_before - apt.date > *rules.max_age_s) {
    return not_released(context, "max_age",
                        "Date is more than " + format_duration(*rules.max_age_s) +
                            " before the request: regenerate Release");
  }
  if (rules.max_validity_s &&
      (!apt.valid_until || *apt.valid_until - apt.date > *rules.max_validity_s)) {
    return not_released(context, "max_validity",
                        "Release needs a Valid-Until at most " +
                            format_duration(*rules.max_validity_s) + " after its Date");
  }
  return std::nullopt;
}

std::string how_to_replace(const Case& context) {
  for (const Profile& other : context.contents.profiles) {
    const auto* rules = dynamic_cast<const ReleaseRules*>(other.rules.get());
    if (other.applies_to_root(context.facts.statement.root) && rules != nullptr &&
        !rules->final_after_s)
      return "profile " + other.name + " can replace it";
  }
  return "only a profile with final_after = \"never\" could replace it";
}

Check check_release(const Case& context, const ReleaseRules& rules) {
  const statement::Statement& statement = context.facts.statement;
  if (const auto* info = std::get_if<nix::PathInfo>(&statement.body))
    return check_listed(context, rules, "paths", info->name());
  if (const auto* file = std::get_if<minisign::File>(&statement.body)) {
    const std::uint64_t max_size = rules.max_size.value_or(UINT64_MAX);
    if (file->size > max_size)
      return not_released(context, "max_size",
                          "the file has more than " + std::to_string(max_size) +
                              " bytes, which is the limit of profile " + context.profile.name);
    // Tabs separate fields as blanks do, so no star passes one.
    std::string comment = file->comment;
    std::ranges::replace(comment, '\t', ' ');
    return check_listed(context, rules, "comments", comment);
  }
  const std::string_view text = release_text(statement);
  if (statement.kind == statement::Kind::apt)
    return check_apt(context, rules, *release::parse_apt(text));
  if (statement.kind == statement::Kind::rpm) {
    const release::RpmHeader header = *release::parse_rpm_header(bytes_of(text));
    if (Check violation = check_listed(context, rules, "packages", header.name)) return violation;
    return check_listed(context, rules, "architectures", header.architecture);
  }
  if (statement.kind == statement::Kind::git)
    return check_listed(context, rules, "tags", release::parse_tag(text)->name);
  const release::Sums sums = *release::parse_sums(text);
  for (const release::ListedFile& file : sums.files) {
    if (Check violation = check_listed(context, rules, "files", file.name)) return violation;
  }
  return std::nullopt;
}

// `names`: first the one that gets `content`, then others under which the same thing may be out.
Check check_final(const Case& context, std::uint64_t final_after_s, const std::string& display_name,
                  const std::vector<std::string>& names, const std::string& content) {
  for (const std::string& name : names) {
    const auto found = context.facts.released(name);
    if (!found) return Breach{found.error(), "final_after", context.profile.line};
    const std::optional<store::ReleasedName>& before = *found;
    if (!before) continue;
    if (before->content == content) break;
    // A clock that was set back opens nothing again.
    const std::uint64_t now_s = context.facts.now_s;
    if (now_s >= before->since_s && now_s - before->since_s < final_after_s) continue;
    const char* const reason =
        name == names.front()
            ? " and takes no other content: release a new version; "
            : " with another hash function, and nodes can't tell that the file is the same; ";
    return not_released(context, "final_after",
                        printable(display_name) + " was first approved on " +
                            statement::utc(before->since_s) + reason + how_to_replace(context));
  }
  return std::nullopt;
}

Check ReleaseRules::check_after_limits(const Case& context) const {
  if (Check violation = check_release(context, *this)) return violation;
  if (!final_after_s || !context.facts.released) return std::nullopt;
  if (context.facts.statement.kind != statement::Kind::sums) {
    for (const auto& [name, content] : released_names(context.facts.statement)) {
      if (Check violation = check_final(context, *final_after_s, name, {name}, content))
        return violation;
    }
    return std::nullopt;
  }
  using enum release::HashFunction;
  const release::Sums sums = *release::parse_sums(release_text(context.facts.statement));
  for (const release::ListedFile& file : sums.files) {
    const std::vector<std::string> names = {
        remembered_name(file.name, file.function),
        remembered_name(file.name, file.function == sha256 ? sha512 : sha256)};
    if (Check violation = check_final(context, *final_after_s, file.name, names, file.hash))
      return violation;
  }
  return std::nullopt;
}

}  // namespace

Result<RulesPointer> read_release(Section& section, const Profile& profile) {
  using statement::Kind;
  ReleaseRules rules;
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
  QUORATE_CHECK(section.finish());
  return std::make_shared<ReleaseRules>(std::move(rules));
}

}  // namespace quorate::policy
