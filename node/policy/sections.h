// The section that a profile has for its kind of statement, such as [profile.ssh]. A kind with rules
// of its own needs a row here, and a file that implements its Rules. Inside node/policy only.

#pragma once

#include "node/policy/load.h"
#include "node/policy/rules.h"

namespace quorate::policy {

using RulesPointer = std::shared_ptr<const Rules>;

// Each is in NAME_rules.cpp, and gets a profile whose kind and evidence are known.
[[nodiscard]] Result<RulesPointer> read_ssh(Section& section, const Profile& profile);
[[nodiscard]] Result<RulesPointer> read_x509(Section& section, const Profile& profile);
[[nodiscard]] Result<RulesPointer> read_file(Section& section, const Profile& profile);
[[nodiscard]] Result<RulesPointer> read_access(Section& section, const Profile& profile);
[[nodiscard]] Result<RulesPointer> read_release(Section& section, const Profile& profile);
[[nodiscard]] Result<RulesPointer> read_revocation(Section& section, const Profile& profile);

struct RuleSection {
  std::string_view name;
  std::set<statement::Kind> kinds;
  Result<RulesPointer> (*read)(Section&, const Profile&);
  settings::Words keys;  // those whose line a refusal names
  bool is_optional = false;
};

inline const std::vector<RuleSection>& rule_sections() {
  using statement::Kind;
  static const std::vector<RuleSection> sections = {
      {"ssh",
       {Kind::ssh_user, Kind::ssh_host},
       read_ssh,
       {"principals", "max_validity", "subject_keys", "key_id", "extensions", "source_address",
        "force_command", "chosen_serials"}},
      {"x509",
       {Kind::x509, Kind::issuing_ca},
       read_x509,
       {"usages", "dns", "wildcards", "ip", "email", "common_name", "organizations", "max_validity",
        "subject_keys", "underscores", "uri", "upn", "common_names", "subject",
        "free_placeholders"}},
      {"file", {Kind::file}, read_file, {"namespaces", "max_size"}},
      {"access",
       {Kind::access},
       read_access,
       {"audiences", "resources", "actions", "subject", "max_life"}},
      {"revocation", {Kind::revocation}, read_revocation, {"adds"}, true},
      {"apt", {Kind::apt}, read_release, {"suites", "origins", "max_age", "max_validity"}},
      {"git", {Kind::git}, read_release, {"tags", "final_after"}},
      {"sums", {Kind::sums}, read_release, {"files", "final_after"}},
      {"rpm", {Kind::rpm}, read_release, {"packages", "architectures", "final_after"}},
      {"minisign", {Kind::minisign}, read_release, {"comments", "max_size"}},
      {"nix", {Kind::nix}, read_release, {"paths", "final_after"}}};
  return sections;
}

}  // namespace quorate::policy
