#include "proto/policy/login_policy.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "proto/policy/sections.h"
#include "proto/policy/usual_policy.h"

namespace quorate::policy {

using settings::in_quotes;

namespace {

// Skips malformed sections, which the policy's reader reports.
bool uses_login_issuer(std::string_view policy) {
  for (const SectionText& text : split_sections(policy)) {
    if (text.type != "group" && text.type != "person") continue;
    Result<settings::Section> section = text.parse();
    if (!section) continue;
    auto entries = section->sections("oidc");
    if (!entries) continue;
    for (settings::Section& entry : *entries) {
      if (entry.text("issuer").value_or("") == "login") return true;
    }
  }
  return false;
}

std::string principal_of(const LoginSettings& login) {
  const bool is_usual = login.principal == "{oidc.email.local}";
  return is_usual && !login.account_claim.empty() ? "{oidc.account}" : login.principal;
}

}  // namespace

Result<std::string> claim_entries(const std::string& issuer,
                                  const std::vector<std::string>& claims) {
  std::vector<std::string> entries;
  for (const std::string& claim : claims) {
    const std::size_t equals = claim.find('=');
    if (equals == std::string::npos || equals == 0 || equals + 1 == claim.size()) {
      return fail(Code::usage,
                  "--claim takes NAME=VALUE, as in groups=eng, not `" + printable(claim) + "`");
    }
    entries.push_back("{ issuer = " + in_quotes(issuer) +
                      ", claim = " + in_quotes(claim.substr(0, equals)) +
                      ", value = " + in_quotes(claim.substr(equals + 1)) + " }");
  }
  return "[" + joined(entries, ",\n        ") + "]";
}

Result<std::string> issuer_section(const std::string& name, const LoginSettings& login) {
  std::vector<std::string> domains;
  for (const std::string& typed : login.email_domains) {
    QUORATE_TRY(domains.emplace_back(), domain_as_typed(typed));
  }
  std::string text = "[[issuer]]\nname = " + in_quotes(name) +
                     "\nurl = " + in_quotes(login.issuer_url) +
                     "\naudience = " + in_quotes(login.client_id) + "\n";
  if (login.has_ca_file) text += "ca_file = " + in_quotes(login_ca_path) + "\n";
  text += default_algorithms;
  if (!domains.empty()) text += "email_domains = " + toml_list(domains) + "\n";
  if (!login.trusted_email_claim.empty())
    text += "trusted_email_claim = " + in_quotes(login.trusted_email_claim) + "\n";
  if (!login.account_claim.empty())
    text += "account_claim = " + in_quotes(login.account_claim) + "\n";
  if (!login.system_accounts.empty())
    text += "system_accounts = " + toml_list(login.system_accounts) + "\n";
  return text;
}

std::string without_logins(std::string_view policy, std::string_view other_files) {
  std::string rest = without_sections(policy, {"issuer login", "group login", "profile login"});
  if (!uses_login_issuer(rest) && !uses_login_issuer(other_files)) return rest;
  std::string issuer;
  for (const SectionText& section : split_sections(policy)) {
    if (section.title() != "issuer login") continue;
    for (const std::string_view line : split(section.text, '\n')) {
      if (!line.empty() && !line.starts_with("login =") && !line.starts_with("guests ="))
        issuer.append(line).append("\n");
    }
  }
  return with_sections(without_sections(policy, {"group login", "profile login"}), issuer);
}

Result<std::string> login_text(const LoginSettings& login) {
  if (login.issuer_url.empty() || login.client_id.empty() || login.claims.empty())
    return fail(Code::usage, "give --issuer, --client-id and --claim, or --off");
  if (login.principal.find("{person}") != std::string::npos) {
    return fail(Code::usage,
                "--principal can't have {person}: people who log in have no name at this node. Use "
                "{oidc.email.local}, {oidc.email}, {oidc.sub}, or the name of a shared account");
  }
  if (login.email_domains.empty() &&
      principal_of(login).find("{oidc.email.local}") != std::string::npos) {
    return fail(Code::usage,
                "give --email-domain: people log in under the part of their address before the @, "
                "and that must count for your own domains only");
  }
  QUORATE_TRY(const std::string claims, claim_entries("login", login.claims));
  QUORATE_TRY(const std::string issuer, issuer_section("login", login));
  std::vector<std::string> scopes = {"email"};
  for (const std::string& scope : login.scopes) {
    if (scope != "openid" && std::ranges::count(scopes, scope) == 0) scopes.push_back(scope);
  }
  const std::string text =
      "# `quorate login`: people get SSH certificates by the word of an identity provider.\n"
      "# `quorate-node allow-login` writes this file anew each time, and `--off` removes it.\n"
      "# If you edit it, run `quorate-node reload DIR`.\n"
      "version = 1\n\n" +
      issuer;
  return text + "login = { profile = \"login\", scopes = " + toml_list(scopes) + R"( }
guests = true                  # clients that nobody admitted may connect, to log in

[[group]]
name = "login"
oidc = )" +
         claims + R"(

[[profile]]
name = "login"
root = )" +
         in_quotes(login.root) + R"(
statement = "ssh-user"
requester = { groups = ["login"], evidence = "oidc" }
[profile.ssh]
principals = )" +
         toml_list({principal_of(login)}) + "\nmax_validity = " + in_quotes(login.validity) + R"(
extensions = ["permit-X11-forwarding", "permit-agent-forwarding", "permit-port-forwarding",
              "permit-pty", "permit-user-rc"]
[profile.limits]
per_requester = "50/1d"
per_profile = "10000/1d"       # for all who log in together
)";
}

std::string format_login(const LoginSettings& login) {
  const bool is_by_address = principal_of(login) == "{oidc.email.local}";
  const std::string domains = printable(enumerated(login.email_domains, " or "));
  std::string explanation =
      "With this, the node signs SSH certificates for people whom no operator has admitted.\n"
      "  who         anybody whose ID token from " +
      printable(login.issuer_url) + " has " + printable(enumerated(login.claims, " or ")) +
      "\n  account     " +
      (is_by_address ? "the part before the @ of their address at " + domains
                     : printable(principal_of(login))) +
      "\n  where       on every host that trusts the root " + printable(login.root) +
      "\n  how long    " + printable(login.validity) +
      ", and 50 certificates a day for each person\n"
      "  strangers   anybody who reaches the node's port may connect, within the limits for "
      "guests\n"
      "Whoever controls that provider decides who logs in.";
  if (is_by_address) {
    explanation +=
        " Nobody there may be able to take the address\nof a shared account, or of somebody who "
        "was admitted by card.";
  }
  for (const std::string& claim : {login.trusted_email_claim, login.account_claim}) {
    if (claim.empty()) continue;
    explanation += "\nThe claim `" + printable(claim) +
                   "` is trusted without checks, so people must not be able to change theirs.";
  }
  explanation += "\nSystem accounts such as root are refused";
  if (!login.system_accounts.empty())
    explanation += ", EXCEPT " + printable(joined(login.system_accounts));
  explanation += ", unless --principal names one.";
  return explanation +
         "\nAt the provider, register a public client (PKCE, no secret) with the redirect URI\n"
         "http://127.0.0.1:8357/callback.\n";
}

}  // namespace quorate::policy
