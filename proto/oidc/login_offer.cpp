#include "proto/oidc/login_offer.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/oidc/id_token.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/statement/template.h"

namespace quorate::oidc {
namespace {

// The offers of different nodes that say the same.
using Alike = std::vector<const Offered*>;

auto what_must_agree(const wire::Login& login) {
  return std::tie(login.issuer, login.client_id, login.scopes, login.root, login.profile,
                  login.principal, login.key_id, login.trusted_email_claim, login.account_claim);
}

std::vector<Alike> sorted_by_support(const std::vector<Offered>& offers) {
  std::vector<Alike> all;
  for (const Offered& offer : offers) {
    if (offer.threshold == 0) continue;
    const auto same = std::ranges::find_if(all, [&](const Alike& alike) {
      return what_must_agree(alike.front()->login) == what_must_agree(offer.login);
    });
    const auto is_of_this_node = [&](const Offered* other) { return other->node == offer.node; };
    if (same == all.end()) {
      all.push_back({&offer});
    } else if (std::ranges::none_of(*same, is_of_this_node)) {
      same->push_back(&offer);
    }
  }
  std::ranges::stable_sort(all, std::greater{}, &Alike::size);
  return all;
}

std::string format_support(const std::vector<Alike>& all) {
  std::string out;
  for (const Alike& alike : all) {
    std::vector<std::string> nodes;
    for (const Offered* offer : alike) nodes.push_back(offer->node);
    out +=
        (out.empty() ? "" : "; ") + printable(alike.front()->login.issuer) + " at " + joined(nodes);
  }
  return out;
}

wire::Login what_a_threshold_allows(const Alike& alike) {
  const std::size_t threshold = alike.front()->threshold;
  std::vector<std::uint64_t> validities;
  std::map<std::string, std::size_t> allowed;
  for (const Offered* offer : alike) {
    validities.push_back(offer->login.validity_s);
    const std::vector<std::string>& extensions = offer->login.extensions;
    for (const std::string& extension : std::set(extensions.begin(), extensions.end()))
      ++allowed[extension];
  }
  std::ranges::sort(validities, std::greater{});
  wire::Login login = alike.front()->login;
  login.validity_s = validities[threshold - 1];
  login.takes_lower_case = std::cmp_greater_equal(
      std::ranges::count_if(alike,
                            [](const Offered* offer) { return offer->login.takes_lower_case; }),
      threshold);
  login.extensions.clear();
  for (const auto& [extension, nodes] : allowed) {
    if (nodes >= threshold) login.extensions.push_back(extension);
  }
  return login;
}

Result<std::string> filled(const std::string& rule, const statement::Identity& identity) {
  const std::optional<statement::Template> parsed = statement::Template::parse(rule);
  if (!parsed)
    return fail(Code::token_invalid,
                "the nodes' login profile has a name template that this release can't parse: " +
                    printable(rule));
  if (parsed->has(statement::Template::Placeholder::person) && identity.person.empty()) {
    return fail(Code::token_invalid,
                "the login profile uses {person}, but too few nodes know this client by the same "
                "person's name");
  }
  Result<std::string> text = parsed->fill(identity);
  if (!text) return fail(Code::token_invalid, text.error().message);
  return text;
}

}  // namespace

Result<wire::Login> agreed_offer(const std::vector<Offered>& offers, const std::string& issuer) {
  const std::vector<Alike> all = sorted_by_support(offers);
  if (all.empty())
    return fail(
        Code::configuration,
        "no node offers a login with a provider; an operator must set one up in the nodes' policy");
  std::vector<Alike> agreed;
  for (const Alike& alike : all) {
    const Offered& first = *alike.front();
    const bool is_wanted =
        issuer.empty() ? alike.size() == all.front().size() : first.login.issuer == issuer;
    if (is_wanted && alike.size() >= first.threshold) agreed.push_back(alike);
  }
  if (agreed.empty()) {
    return fail(Code::configuration, "too few nodes offer the same login" +
                                         (issuer.empty() ? "" : " with " + printable(issuer)) +
                                         ": " + format_support(all));
  }
  if (agreed.size() > 1 && agreed[0].size() == agreed[1].size()) {
    return fail(Code::configuration, "the nodes offer several logins: " + format_support(agreed) +
                                         "; choose one with --provider URL");
  }
  return what_a_threshold_allows(agreed.front());
}

std::string agreed_person(const std::vector<std::string>& names, std::size_t threshold) {
  std::set<std::string> agreed;
  for (const std::string& name : names) {
    if (!name.empty() && static_cast<std::size_t>(std::ranges::count(names, name)) >= threshold)
      agreed.insert(name);
  }
  return agreed.size() == 1 ? *agreed.begin() : "";
}

Result<Names> names_for(const wire::Login& offer, std::string_view token, const std::string& person,
                        const std::string& wanted) {
  QUORATE_TRY(oidc::Token parsed, oidc::Token::parse(token));
  const statement::TokenFacts facts{person, offer.issuer, parsed.subject, std::move(parsed.claims),
                                    std::move(parsed.left_out)};
  // Only the nodes know for which domains they trust the provider, so any will do here.
  std::set<std::string> domains;
  const std::string& trusted = offer.trusted_email_claim;
  if (const auto found = facts.claims.find(trusted.empty() ? "email" : trusted);
      found != facts.claims.end()) {
    for (const std::string& email : found->second)
      domains.insert(email.substr(email.rfind('@') + 1));
  }
  const statement::Identity identity =
      statement::identity_of(person, &facts, {domains, trusted, offer.account_claim});
  Names names;
  QUORATE_TRY(names.principal, filled(offer.principal, identity));
  if (offer.takes_lower_case && names.principal != wanted) {
    QUORATE_TRY(names.principal, filled(offer.principal, with_lower_case_address(identity)));
  }
  if (!ssh::is_principal(names.principal, ssh::CertificateType::user))
    return fail(Code::token_invalid, "the login's principal `" + printable(names.principal) +
                                         "` is not valid: it must be 1 to " +
                                         std::to_string(ssh::principal_limit) +
                                         " characters of A-Za-z0-9._@:+-");
  if (offer.key_id.empty()) return Names{names.principal, names.principal};
  QUORATE_TRY(names.key_id, filled(offer.key_id, identity));
  return names;
}

bool are_allowed(const wire::Login& offer, const Names& requested, const Names& due) {
  return requested.principal == due.principal &&
         (offer.key_id.empty() || requested.key_id == due.key_id);
}

}  // namespace quorate::oidc
