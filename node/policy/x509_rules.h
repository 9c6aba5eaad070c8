// [profile.x509]: the rules for X.509 certificates and issuing CAs. Inside node/policy only.

#pragma once

#include "node/policy/rules.h"

namespace quorate::policy {

// Of `x509` and `issuing-ca`. In the second, `dns` and `ip` are the widest scope.
struct X509Rules final : Rules {
  x509::Usages usages = x509::Usages::server;
  std::vector<Template> dns;
  bool allows_wildcards = false;
  bool allows_underscores = false;  // where a star or a placeholder stands
  std::vector<x509::Base> ip;
  std::vector<Template> email;
  std::vector<Template> uri;  // patterns
  std::vector<Template> upn;
  // With neither of these two there is none, or a server alone has a name that it could have
  // anyway.
  std::optional<Template> common_name;
  std::vector<std::string> common_names;  // patterns
  std::vector<Template> organizations;
  std::vector<Template> subject;  // `C=DE`, each as x509::text() begins it
  // Whether a placeholder may bring into a subject what only the wide form of fields.h holds.
  bool has_free_placeholders = false;
  std::uint64_t max_validity_s = 0;
  std::vector<SubjectKey> subject_keys;

  bool allows(x509::Usages requested) const {
    return usages == x509::Usages::both || usages == requested;
  }

  nlohmann::json to_json() const override;
  std::string describe(const Profile& profile) const override;
  std::optional<std::string> warning(const Profile& profile) const override;
  bool is_meant_for(const statement::Statement& statement) const override;
  Status check_templates(const TemplateCheck& check) const override;
  Check check_before_limits(const Case& context) const override;
  Check check_after_limits(const Case& context) const override;
  Check check_last(const Case& context) const override;
};

// Of an entry of `dns`: the host below `*.` or `**.`, else the entry itself.
inline std::string_view below_stars(std::string_view entry) {
  return entry.substr(entry.starts_with("*.") ? 2 : entry.starts_with("**.") ? 3 : 0);
}

// What the stars of an entry of `dns` stand for in this host. None: they can't.
std::optional<std::string_view> starred_part(std::string_view entry, std::string_view host);

}  // namespace quorate::policy
