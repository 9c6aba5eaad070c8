#include "proto/statement/identity.h"

#include <algorithm>

#include "crypto/base/printable.h"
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

void fill_email(const TokenFacts& token, const std::set<std::string>& email_domains,
                Identity& identity) {
  const std::string email = claim(token, "email");
  if (email.empty()) {
    identity.email.missing = "the token has no claim `email`";
  } else if (claim(token, "email_verified") != "true") {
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
  } else {
    identity.email_local.text = email.substr(0, at);
    identity.email_local.missing = "the address has nothing before its @";
  }
}

}  // namespace

Identity identity_of(const std::string& person, const TokenFacts* token,
                     const std::set<std::string>& email_domains) {
  const std::string no_token = "the request brings no token";
  Identity identity{person, {{}, no_token}, {{}, no_token}, {{}, no_token}};
  if (token == nullptr) return identity;
  identity.subject.text = token->subject;
  fill_email(*token, email_domains, identity);
  return identity;
}

}  // namespace quorate::subject
