// The files in policy.d that `allow-login` and `replace-root` write. They are commented, and people
// may edit them. What was typed stays text in them; the policy's reader judges it.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::setup {

inline constexpr const char* login_path = "policy.d/login.toml";
inline constexpr const char* login_ca_path = "login-ca.pem";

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

// An issuer, a group and a profile, each called `login`. The group has no members by name, so people
// who were admitted by card never have to name a profile because of it. Fails with `usage`.
Result<std::string> login_text(const LoginSettings& login);
// Of settings that login_text() and the policy's reader accept: who gets what. Whole lines.
std::string format_login(const LoginSettings& login);

// The certificates of a PEM file, and nothing else of it, such as a private key. Fails with `usage`
// if it has none.
Result<std::string> certificates_in(std::string_view pem, const std::string& file);

// "policy.d/replace-tls.toml". Fails with `usage` unless `root` is a name.
Result<std::string> successor_path(const std::string& root);
std::string successor_text(const std::string& root, const std::string& by,
                           std::optional<std::uint64_t> renewals_from_s);
// `now`, `+14d`, `+36h`, `2027-01-31` or `2027-01-31T12:00:00Z`. Fails with `usage`.
Result<std::uint64_t> time_as_typed(const std::string& typed, std::uint64_t now_s);

// Changes one key of a TOML file that people edit too. The other lines stay as they are.

// `["a", "b"]`
std::string toml_list(const std::vector<std::string>& texts);

// `text` with `key = value` at its top level, or without the key if there is no value. `value` is
// TOML. A new key follows `listen`, or else `version`. Fails with `configuration`, naming `file`,
// where the text is not TOML.
Result<std::string> with_top_key(std::string_view text, const std::string& file,
                                 std::string_view key, const std::optional<std::string>& value);

}  // namespace quorate::setup
