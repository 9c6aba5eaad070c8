#include "proto/statement/identity.h"

#include <algorithm>
#include <array>

#include "crypto/base/printable.h"
#include "platform/text/characters.h"
#include "platform/text/joined.h"
#include "platform/text/lower_case.h"

namespace quorate::subject {
namespace {

using request::TokenFacts;

// The value of a claim that has just one.
std::string claim(const TokenFacts& token, const std::string& name) {
  const auto found = token.claims.find(name);
  if (found == token.claims.end() || found->second.size() != 1) return {};
  return found->second.front();
}

// Domains have no case.
bool is_among(const std::string& domain, const std::set<std::string>& domains) {
  return std::any_of(domains.begin(), domains.end(), [&](const std::string& one) {
    return in_lower_case(one) == in_lower_case(domain);
  });
}

void fill_email(const TokenFacts& token, const Naming& naming, Identity& identity) {
  const std::set<std::string>& email_domains = naming.email_domains;
  const bool is_trusted = !naming.trusted_email_claim.empty();
  const std::string named = is_trusted ? naming.trusted_email_claim : "email";
  const std::string email = claim(token, named);
  const bool is_verified = named == "email" && claim(token, "email_verified") == "true";
  if (email.empty()) {
    identity.email.missing = "the token has no claim `" + named + "`";
  } else if (!is_trusted && !is_verified) {
    identity.email.missing = "the provider has not verified the address (`email_verified`)";
  } else {
    identity.email.text = email;
  }
  identity.email_local.missing = identity.email.missing;
  if (identity.email.text.empty()) return;

  const std::size_t at = email.rfind('@');
  if (at == std::string::npos || !is_among(email.substr(at + 1), email_domains)) {
    identity.email_local.missing = "the address is at `" + printable(email.substr(at + 1)) +
                                   "`, and the `email_domains` of issuer " + token.issuer +
                                   " are " + joined_or(email_domains, "none");
    if (!is_verified) identity.email = identity.email_local;
  } else {
    identity.email_local.text = email.substr(0, at);
    identity.email_local.missing = "the address has nothing before its @";
  }
}

// With an @ or a colon it could pass for somebody else's address or subject.
Identity::Value account_in(const TokenFacts& token, const std::string& named) {
  if (named.empty()) return {{}, "the issuer has no `account_claim`"};
  const std::string account = in_lower_case(claim(token, named));
  if (!is_made_of(account, Letters::lower_case, "._-"))
    return {{}, "the claim `" + named + "` has other characters than a-z, 0-9 and ._-"};
  return {account, "the token has no claim `" + named + "`"};
}

}  // namespace

Identity identity_of(const std::string& person, const TokenFacts* token, const Naming& naming) {
  const std::string no_token = "the request brings no token";
  Identity identity{person, {{}, no_token}, {{}, no_token}, {{}, no_token}, {{}, no_token}};
  if (token == nullptr) return identity;
  identity.subject.text = token->subject;
  fill_email(*token, naming, identity);
  identity.account = account_in(*token, naming.account_claim);
  return identity;
}

Identity with_lower_case_address(Identity identity) {
  for (auto* one : {&identity.email, &identity.email_local}) one->text = in_lower_case(one->text);
  return identity;
}

bool is_system_account(std::string_view account) {
  static constexpr auto system_accounts = std::to_array<std::string_view>(
      {"root",      "toor",    "admin",       "administrator", "adm",        "daemon", "bin",
       "sys",       "sync",    "operator",    "backup",        "nobody",     "sshd",   "www-data",
       "apache",    "nginx",   "postgres",    "mysql",         "git",        "deploy", "ansible",
       "jenkins",   "docker",  "ubuntu",      "debian",        "centos",     "fedora", "rocky",
       "almalinux", "core",    "ec2-user",    "azureuser",     "cloud-user", "opc",    "pi",
       "vagrant",   "quorate", "quorate-node"});
  return std::ranges::count(system_accounts, std::string_view(in_lower_case(account))) > 0;
}

}  // namespace quorate::subject
