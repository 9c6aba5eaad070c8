// The sections that turn `quorate login` on. What was typed stays text in them; the node judges it.

#pragma once

#include <string>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::policy {

inline constexpr const char* login_ca_path = "login-ca.pem";
inline constexpr const char* default_algorithms =
    R"(algorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"]
)";

struct LoginSettings {
  std::string issuer_url;
  std::string client_id;
  std::vector<std::string> claims;  // `groups=eng`; any one of them is enough
  std::vector<std::string> email_domains;
  std::vector<std::string> scopes;  // beside `email`
  std::string principal = "{oidc.email.local}";
  std::string root = "ssh-users";
  std::string validity = "12h";
  bool has_ca_file = false;  // at login_ca_path
  std::string trusted_email_claim = {};
  std::string account_claim = {};  // its account takes the place of the usual `principal`
  std::vector<std::string> system_accounts = {};
};

// An issuer, a group and a profile, each called `login`. The group has no members by name, so
// people who were admitted by card never have to name a profile because of it. Fails with `usage`.
Result<std::string> login_text(const LoginSettings& login);
// The section [[issuer]] alone, without its offer of logins.
Result<std::string> issuer_section(const std::string& name, const LoginSettings& login);
// The value of a group's `oidc`, for claims like `groups=eng`. Fails with `usage`.
Result<std::string> claim_entries(const std::string& issuer,
                                  const std::vector<std::string>& claims);
// `policy` without the sections of login_text(). If it or `other_files` still need the issuer, as a
// gateway's group does, that stays, and only ceases to offer logins.
std::string without_logins(std::string_view policy, std::string_view other_files = {});
// Of settings that login_text() and the policy's reader accept: who gets what. Whole lines.
std::string format_login(const LoginSettings& login);

}  // namespace quorate::policy
