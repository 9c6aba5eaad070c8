#include "client/gateway/login/settings.h"

#include <algorithm>
#include <set>

#include "crypto/base/invariant.h"
#include "platform/text/strings.h"
#include "proto/statement/access_payload.h"

namespace quorate::login {
namespace {

using settings::Item;
using settings::Section;

constexpr std::uint64_t default_lifetime_s = 300;
constexpr std::uint64_t usual_memory_s = 43'200;
constexpr std::uint64_t age_limit_s = 86'400;  // as in the nodes' policies

Result<std::vector<Site>> read_sites(Section& section) {
  QUORATE_TRY(const std::vector<Item> urls, section.items("sites"));
  if (urls.empty()) return section.expected("sites", "at least one: [\"https://HOST\"]");
  std::vector<Site> sites;
  for (const Item& url : urls) {
    const Result<Site> site = attestation::parse_site(url.text);
    if (site && std::ranges::count(sites, *site) > 0) continue;  // in another spelling
    if (!site || site->is_ssh() || std::ranges::count(sites, site->host, &Site::host) > 0) {
      return section.expected("sites", url,
                              "https://HOST or https://HOST:PORT, each host once, without a path "
                              "(http only on loopback)");
    }
    sites.push_back(*site);
  }
  return sites;
}

Result<std::map<std::string, std::string>> read_persons(Section& section) {
  QUORATE_TRY(std::vector<Section> entries,
              section.sections("person", settings::max_section_count));
  std::map<std::string, std::string> persons;
  for (Section& entry : entries) {
    QUORATE_TRY(std::string name, entry.text("name"));
    QUORATE_TRY(std::string subject, entry.text("subject"));
    QUORATE_CHECK(entry.finish());
    if (!persons.emplace(std::move(subject), std::move(name)).second) {
      return entry.wrong("another person already has this subject");
    }
  }
  return persons;
}

// RFC 6749, section 3.3.
bool is_scope(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
    return c > 0x20 && c < 0x7f && c != '"' && c != '\\';
  });
}

// Without `openid` there is no ID token (OpenID Connect Core, section 3.1.2.1).
Result<std::string> read_scopes(Section& section) {
  QUORATE_TRY(std::vector<Item> scopes, section.items("scopes"));
  if (!section.has("scopes")) scopes = {{"openid", 0}, {"email", 0}};
  std::string out = "openid";
  std::set<std::string> seen = {out};
  for (const Item& scope : scopes) {
    if (!is_scope(scope.text)) {
      return section.expected("scopes", scope,
                              "one scope per string, as in [\"email\", \"groups\"]");
    }
    if (seen.insert(scope.text).second) out += " " + scope.text;
  }
  return out;
}

// `none` is what the second trip asks for by itself (OpenID Connect Core, section 3.1.2.1).
Result<std::string> read_prompt(Section& section) {
  QUORATE_TRY(std::string prompt, section.text_or("prompt", ""));
  const settings::NameList known = {"login", "consent", "select_account"};
  const bool is_known = std::find(known.begin(), known.end(), prompt) != known.end();
  if (section.has("prompt") && !is_known) return section.expected_keyword("prompt", prompt, known);
  return prompt;
}

// In lower case, as addresses are compared. What is none stays there and fits no address.
Result<std::set<std::string>> read_domains(Section& section, std::vector<std::string>& notes) {
  QUORATE_TRY(const std::vector<Item> domains, section.items("email_domains"));
  std::set<std::string> out;
  for (const Item& domain : domains) {
    std::string name = in_lower_case(domain.text.substr(domain.text.starts_with('@') ? 1 : 0));
    if (name.empty() ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") != name.npos) {
      notes.push_back(section
                          .expected("email_domains", domain,
                                    "domains like \"example.com\"; no address is in `" + name + "`")
                          .value()
                          .message);
    }
    out.insert(std::move(name));
  }
  return out;
}

Result<oidc::Issuer> read_provider(Section& section, std::vector<std::string>& notes) {
  oidc::Issuer out;
  QUORATE_TRY(out.name, section.text("provider"));
  QUORATE_TRY(out.identifier, section.text("url"));
  if (const Status url = oidc::check_issuer_url(out.identifier); !url) {
    return section.expected("url", url.error().message);
  }
  QUORATE_TRY(out.audience, section.text("client_id"));
  QUORATE_TRY(out.ca_file, section.text_or("ca_file", ""));
  QUORATE_TRY(const std::vector<Item> algorithms, section.items("algorithms"));
  for (const Item& item : algorithms) {
    const std::optional<oidc::Algorithm> algorithm = jose::algorithm_of(item.text);
    if (!algorithm)
      return section.expected("algorithms", item,
                              "a signature algorithm such as ES256, EdDSA or RS256");
    out.algorithms.insert(*algorithm);
  }
  if (out.algorithms.empty()) return section.expected("algorithms", "at least one: [\"ES256\"]");
  QUORATE_TRY(out.email_domains, read_domains(section, notes));
  QUORATE_TRY(out.trusted_email_claim, section.text_or("trusted_email_claim", ""));
  QUORATE_TRY(out.account_claim, section.text_or("account_claim", ""));
  QUORATE_TRY(out.max_age_s, section.duration_s_or("max_age", out.max_age_s));
  if (out.max_age_s > age_limit_s) return section.expected("max_age", "at most 1d");
  return out;
}

// Whoever runs a script on a site can begin a login there and read the code that comes back. With a
// verifier of his own PKCE does not stop him, and a secret does.
Result<std::string> read_secret_file(Section& section) {
  QUORATE_TRY(std::string file, section.text_or("secret_file", ""));
  QUORATE_TRY(const std::optional<bool> is_public, section.truth_if_present("public_client"));
  if (file.empty() != is_public.value_or(false)) {
    return section.expected("secret_file",
                            "the file with the client's secret, or public_client = true if you "
                            "trust every page of the sites");
  }
  return file;
}

}  // namespace

const Site* Settings::site_at(std::string_view host) const {
  auto found = std::ranges::find(sites, host, &Site::host);
  if (found == sites.end())
    found = std::ranges::find_if(sites, [&](const Site& site) { return site.is_at(host); });
  return found == sites.end() ? nullptr : &*found;
}

Result<Settings> read_settings(Section section) {
  std::vector<std::string> notes;
  QUORATE_TRY(oidc::Issuer provider, read_provider(section, notes));
  QUORATE_TRY(std::string scope, read_scopes(section));
  QUORATE_TRY(std::string prompt, read_prompt(section));
  QUORATE_TRY(const auto shows_tokens, section.truth_if_present("id_token_hint"));
  QUORATE_TRY(std::string secret_file, read_secret_file(section));
  QUORATE_TRY(auto persons, read_persons(section));
  QUORATE_TRY(std::vector<Site> sites, read_sites(section));
  QUORATE_TRY(std::vector<std::string> quorums, section.texts("quorums"));
  if (quorums.empty()) return section.expected("quorums", "at least one client home");
  QUORATE_TRY(std::string profile, section.text_or("profile", ""));
  QUORATE_TRY(const std::uint64_t lifetime_s, section.duration_s_or("life", default_lifetime_s));
  if (lifetime_s < 60 || lifetime_s > statement::max_login_s) {
    return section.expected("life", "from \"1m\" to \"12h\"");
  }
  QUORATE_TRY(const std::uint64_t remember_s, section.duration_s_or("remember", usual_memory_s));
  QUORATE_TRY(std::string label, section.text_or("label", provider.name));
  QUORATE_CHECK(section.finish());
  return Settings{
      std::move(provider),    std::move(scope),   std::move(prompt), shows_tokens.value_or(true),
      std::move(secret_file), std::move(persons), std::move(sites),  std::move(quorums),
      std::move(profile),     lifetime_s,         remember_s,        std::move(notes),
      std::move(label)};
}

Provider::Provider(const Settings& settings) : settings_(settings) {
  QUORATE_INVARIANT(
      providers_.configure({settings.provider}, {}).has_value());  // nothing is pinned
}

Result<oidc::Endpoints> Provider::endpoints(Moment now) {
  if (endpoints_) return *endpoints_;
  const std::string& name = settings_.label;
  const oidc::Algorithm any = *settings_.provider.algorithms.begin();
  if (providers_.look_up(settings_.provider, std::nullopt, any, now.steady_ms) ==
      oidc::KeyLookup::pending) {
    return fail(Code::provider_pending,
                "the gateway is still fetching the login address from the identity provider " +
                    name + "; wait a few seconds");
  }
  return fail(Code::provider_unavailable, name + " does not answer, or its response is invalid");
}

Result<statement::TokenFacts> Provider::validate_token(std::string_view token,
                                                       std::string_view nonce, Moment now) {
  const oidc::Verifier verifier(
      providers_, now,
      [this](const std::string& /*issuer*/, const std::string& subject) {
        const auto found = settings_.persons.find(subject);
        return found == settings_.persons.end() ? std::nullopt : std::optional(found->second);
      },
      [](std::string_view /*token*/) { return false; });
  return verifier.validate_token(token, nonce);
}

Status Provider::fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, Moment now) {
  if (!answer) return providers_.fetched(ticket, answer, now.steady_ms);
  // Keys without the endpoints are of no use: then it is asked again, as after any failure.
  auto endpoints = oidc::endpoints(answer->discovery, settings_.provider.identifier);
  if (!endpoints) {
    return providers_.fetched(ticket, Unexpected(std::move(endpoints).error()), now.steady_ms);
  }
  QUORATE_CHECK(providers_.fetched(ticket, answer, now.steady_ms));
  endpoints_ = *std::move(endpoints);
  return Done{};
}

}  // namespace quorate::login
