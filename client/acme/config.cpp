#include "client/acme/config.h"

#include <algorithm>

#include "platform/text/calendar.h"
#include "proto/acme/origin.h"
#include "proto/encoding/layout.h"
#include "proto/x509/fields.h"
#include "proto/x509/name_constraints.h"

namespace quorate::front_end {

using settings::Section;

namespace {

// An order is refused where its certificate would last less.
constexpr std::uint64_t min_profile_s = 600;
constexpr std::string_view listen_example = "[::]:443";

Result<std::string> read_path(Section& section, std::string_view key) {
  QUORATE_TRY(std::string path, section.text(key));
  if (path.empty()) return section.expected(key, "a path");
  return path;
}

Result<RootSettings> read_root(Section& section, const Config& config) {
  RootSettings root;
  QUORATE_TRY(root.name, section.text("name", encoding::is_name, encoding::name_rule));
  if (config.root(root.name) != nullptr) {
    return section.expected("name", "a name that no other [[root]] has");
  }
  QUORATE_TRY(root.home, read_path(section, "home"));
  if (section.has("leave_by")) {
    const std::string time = section.text("leave_by").value_or("");
    root.leave_by_s = text::from_rfc3339(time.size() == 10 ? time + "T00:00:00Z" : time);
    if (!root.leave_by_s) {
      return section.expected(
          "leave_by", R"(a day or a time in quotes, as in "2030-06-01" or "2030-06-01T12:00:00Z")");
    }
  }
  QUORATE_CHECK(section.finish());
  return root;
}

Result<Source> read_source(Section& section, const Config& config) {
  Source source;
  QUORATE_TRY(source.root, section.text("root", encoding::is_name, encoding::name_rule));
  if (config.root(source.root) == nullptr) {
    settings::NameList names;
    for (const RootSettings& root : config.roots) names.emplace_back(root.name);
    return section.expected_keyword("root", source.root, names);
  }
  QUORATE_TRY(source.profile, section.text("profile", encoding::is_name, encoding::name_rule));
  QUORATE_CHECK(section.finish());
  return source;
}

Result<bool> read_has_client(Section& section) {
  if (!section.has("usages")) return false;
  QUORATE_TRY(std::vector<std::string> usages, section.texts("usages"));
  std::sort(usages.begin(), usages.end());
  if (usages == std::vector<std::string>{"server"}) return false;
  if (usages == std::vector<std::string>{"client", "server"}) return true;
  return section.expected("usages", R"(["server"] or ["server", "client"])");
}

Result<Profile> read_profile(Section& section, const Config& config) {
  Profile profile;
  QUORATE_TRY(profile.name, section.text("name", encoding::is_name, encoding::name_rule));
  if (config.profile(profile.name) != nullptr) {
    return section.expected("name", "a name that no other [[profile]] has");
  }
  QUORATE_TRY(profile.validity_s, section.duration_s("validity"));
  if (profile.validity_s < min_profile_s || profile.validity_s > x509::validity_limit_s) {
    return section.expected("validity", R"(a duration from "10m" to "366d")");
  }
  QUORATE_TRY(profile.is_for_clients_too, read_has_client(section));
  QUORATE_TRY(profile.has_common_name, section.truth_or("common_name", false));
  QUORATE_TRY(std::vector<Section> sources, section.sections("from"));
  for (Section& source_section : sources) {
    QUORATE_TRY(Source source, read_source(source_section, config));
    if (std::any_of(profile.from.begin(), profile.from.end(),
                    [&](const Source& earlier) { return earlier.root == source.root; })) {
      return source_section.expected("root", "each root once");
    }
    profile.from.push_back(std::move(source));
  }
  QUORATE_CHECK(section.finish());
  if (profile.from.empty()) {
    return section.expected("from", R"(one or more of { root = "tls", profile = "acme" })");
  }
  return profile;
}

Result<Tls> read_tls(Section& file, const Config& config) {
  if (file.text("tls").value_or("") == "none") return Tls(NoTls{});
  Result<Section> section = file.section("tls");
  if (!section) return file.expected("tls", R"({ root, profile }, { certificate, key } or "none")");
  if (!config.url.starts_with("https://")) {
    return file.expected("url", R"(https://, unless `tls` is "none")");
  }
  if (!section->has("certificate") && !section->has("key")) {
    QUORATE_TRY(Source source, read_source(*section, config));
    return Tls(std::move(source));
  }
  TlsFiles files;
  QUORATE_TRY(files.certificate, read_path(*section, "certificate"));
  QUORATE_TRY(files.key, read_path(*section, "key"));
  QUORATE_CHECK(section->finish());
  return Tls(std::move(files));
}

Result<Limits> read_limits(Section& file) {
  Limits limits;
  if (!file.has("limits")) return limits;
  QUORATE_TRY(Section section, file.section("limits"));
  for (const auto& [key, rate] :
       {std::pair{"accounts", &limits.accounts}, std::pair{"orders", &limits.orders},
        std::pair{"certificates", &limits.certificates},
        std::pair{"revocations", &limits.revocations}}) {
    if (!section.has(key)) continue;
    QUORATE_TRY(*rate, section.rate(key));
  }
  if (section.has("storage")) {
    QUORATE_TRY(limits.storage_bytes, section.size_bytes("storage"));
  }
  QUORATE_CHECK(section.finish());
  return limits;
}

Status read_roots_and_profiles(Section& file, Config& config) {
  QUORATE_TRY(std::vector<Section> roots, file.sections("root"));
  for (Section& section : roots) {
    QUORATE_TRY(RootSettings root, read_root(section, config));
    config.roots.push_back(std::move(root));
  }
  if (config.roots.empty())
    return file.wrong("there is no [[root]] section, and at least one is required");
  QUORATE_TRY(std::vector<Section> profiles, file.sections("profile"));
  for (Section& section : profiles) {
    QUORATE_TRY(Profile profile, read_profile(section, config));
    config.profiles.push_back(std::move(profile));
  }
  if (config.profiles.empty())
    return file.wrong("there is no [[profile]] section, and at least one is required");
  return Done{};
}

}  // namespace

const RootSettings* Config::root(std::string_view name) const {
  const auto found = std::find_if(roots.begin(), roots.end(),
                                  [&](const RootSettings& root) { return root.name == name; });
  return found == roots.end() ? nullptr : &*found;
}

const Profile* Config::profile(std::string_view name) const {
  const auto found = std::find_if(profiles.begin(), profiles.end(),
                                  [&](const Profile& profile) { return profile.name == name; });
  return found == profiles.end() ? nullptr : &*found;
}

Result<Config> parse_config(std::string_view text, const std::string& file) {
  QUORATE_TRY(Section top, Section::parse(text, file));
  QUORATE_CHECK(top.integer("version", 1, 1));
  Config config;
  QUORATE_TRY(const std::string url, top.text("url"));
  const Result<acme::Origin> origin = acme::parse_origin(url);
  if (!origin) return top.expected("url", origin.error().message);
  config.url = origin->url;
  config.host = origin->host;
  QUORATE_TRY(config.listen, top.address("listen", listen_example, settings::Brackets::needed));
  QUORATE_TRY(config.identity, top.text_or("identity", ""));
  if (top.has("identity") && !x509::is_host(config.identity)) {
    return top.expected("identity", R"(a host name in lower case, as in "ca.corp.example")");
  }
  QUORATE_TRY(config.needs_invitations, top.truth_or("invitations", false));
  QUORATE_TRY(config.limits, read_limits(top));
  QUORATE_TRY(config.web, settings::read_web(top, listen_example, settings::Brackets::needed));
  QUORATE_CHECK(read_roots_and_profiles(top, config));
  QUORATE_TRY(config.tls, read_tls(top, config));
  QUORATE_CHECK(top.finish());
  return config;
}

}  // namespace quorate::front_end
