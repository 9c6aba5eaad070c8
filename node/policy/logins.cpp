// `login` and `guests` of an [[issuer]]: what `quorate login` may ask for.

#include <algorithm>

#include <nlohmann/json.hpp>

#include "node/policy/load.h"
#include "node/policy/rules.h"

namespace quorate::policy {
namespace {

constexpr std::size_t most_scopes = 16;
constexpr std::size_t scope_limit = 255;

// RFC 6749 section 3.3.
bool is_scope(const std::string& text) {
  return !text.empty() && text.size() <= scope_limit && is_printable(text) &&
         text.find_first_of(" \"\\") == std::string::npos;
}

Status read_scopes(Section& section, LoginRule& login) {
  QUORATE_TRY(const std::vector<Item> items, section.items("scopes"));
  for (const Item& item : items) {
    if (!is_scope(item.text))
      return section.expected("scopes", item,
                              "one scope in each item, as in [\"email\", \"groups\"]");
    if (item.text != "openid") login.scopes.insert(item.text);
  }
  if (login.scopes.size() > most_scopes)
    return section.expected("scopes", "at most " + std::to_string(most_scopes) + " scopes");
  return Done{};
}

bool takes_tokens_of(const Profile& profile, const std::string& issuer, const Contents& contents) {
  const auto is_known = [&](const std::string& member) {
    return contents.person(member)->is_known_to(issuer);
  };
  return std::ranges::any_of(profile.groups, [&](const std::string& name) {
    const Group& group = *contents.group(name);
    return std::ranges::count(group.claims, issuer, &ClaimRule::issuer) > 0 ||
           std::ranges::any_of(group.members, is_known);
  });
}

details::Login offer_of(const LoginRule& login, const oidc::Issuer& issuer,
                        const Profile& profile) {
  const nlohmann::json ssh = profile.rules->to_json();
  details::Login offer{issuer.identifier,
                       issuer.audience,
                       {login.scopes.begin(), login.scopes.end()},
                       profile.root,
                       profile.name,
                       ssh.at("principals").at(0).get<std::string>(),
                       ssh.at("key_id").is_null() ? "" : ssh.at("key_id").get<std::string>(),
                       ssh.at("max_validity").get<std::uint64_t>(),
                       ssh.at("extensions").get<std::vector<std::string>>(),
                       issuer.trusted_email_claim,
                       issuer.account_claim};
  // These allow any value, and so name none that a login could ask for.
  std::erase_if(offer.extensions, [](const std::string& one) { return one.ends_with("=*"); });
  std::ranges::sort(offer.extensions);
  return offer;
}

}  // namespace

Status read_login(Section& section, const std::string& file, const oidc::Issuer& issuer,
                  Contents& contents) {
  QUORATE_TRY(const std::optional<bool> guests, section.truth_if_present("guests"));
  LoginRule login;
  login.admits_guests = guests.value_or(false);
  if (!section.has("login")) {
    if (!login.admits_guests) return Done{};
    return section.expected(
        "guests", "`login = { profile = \"...\" }` beside it: guests come only to log in");
  }
  if (issuer.binding != oidc::Binding::nonce) {
    return section.expected("login",
                            "no such key beside `binding = \"audience\"`: people log in with the "
                            "binding \"nonce\"");
  }
  if (contents.login_rules.size() == details::most_logins) {
    return section.expected(
        "login", "at most " + std::to_string(details::most_logins) + " issuers with a login");
  }
  QUORATE_TRY(Section inner, section.section("login"));
  QUORATE_TRY(login.profile, read_name(inner, "profile"));
  login.place = {file, inner.line_of("profile")};
  QUORATE_CHECK(read_scopes(inner, login));
  QUORATE_CHECK(inner.finish());
  contents.login_rules.emplace(issuer.name, std::move(login));
  return Done{};
}

Status settle_logins(Contents& contents) {
  for (const auto& [issuer, login] : contents.login_rules) {
    const auto profile = std::ranges::find(contents.profiles, login.profile, &Profile::name);
    const std::string expected = login.place.text() + ": `profile`: expected ";
    if (profile == contents.profiles.end()) {
      return fail(Code::configuration,
                  expected + "the name of a [[profile]], not `" + login.profile + "`");
    }
    if (profile->kind != statement::Kind::ssh_user || profile->evidence != Evidence::oidc) {
      return fail(Code::configuration,
                  expected + "a profile of the statement `ssh-user` with the evidence `oidc`; " +
                      profile->name + " has `" + std::string(word(profile->kind)) + "` and `" +
                      std::string(name(profile->evidence)) + "`");
    }
    if (!takes_tokens_of(*profile, issuer, contents)) {
      contents.warnings.push_back("nobody can log in with " + issuer +
                                  " yet: no group of profile " + profile->name +
                                  " has a claim or a subject of that issuer");
    }
    contents.logins.push_back(offer_of(login, *contents.issuer(issuer), *profile));
  }
  std::ranges::sort(contents.logins, {}, &details::Login::issuer);
  return Done{};
}

}  // namespace quorate::policy
