// Tokens as identity providers and CI systems make them, judged by what
// docs/use/identity-providers.md recommends for each. Their shapes are those of the providers'
// public documentation, with names and keys of our own.

#include <gmock/gmock.h>

#include <fstream>
#include <map>
#include <regex>

#include <nlohmann/json.hpp>

#include "proto/oidc/id_token_verifier.h"
#include "proto/oidc/provider_keys.h"
#include "tests/node/policy/example.h"
#include "tests/support/places.h"
#include "tests/support/provider_key.h"

namespace quorate::policy {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

constexpr const char* tenant = "72f988bf-86f1-41af-91ab-2d7cd011db47";
constexpr const char* bound_to = "lYprWPLREbQ";  // the request, as its nonce

struct Shape {
  json header = {{"typ", "JWT"}, {"alg", "RS256"}, {"kid", "k1"}};
  json claims;
};

// Of somebody who logged in for the client `client-id`.
json login(const char* issuer, const char* subject, const json& more) {
  json out = {{"iss", issuer}, {"sub", subject},     {"aud", "client-id"},
              {"iat", noon},   {"exp", noon + 3600}, {"nonce", bound_to}};
  out.update(more);
  return out;
}
json job(const char* issuer, const char* subject, const json& more) {
  json out = {{"iss", issuer}, {"sub", subject}, {"aud", std::string("quorate:") + bound_to},
              {"iat", noon},   {"nbf", noon},    {"exp", noon + 600}};
  out.update(more);
  return out;
}

std::map<std::string, Shape> shapes() {
  std::map<std::string, Shape> out;
  out["Google"].claims = login("https://accounts.google.com", "110169484474386276334",
                               {{"azp", "client-id"},
                                {"hd", "example.com"},
                                {"email", "alice@example.com"},
                                {"email_verified", true},
                                {"at_hash", "HK6E_P6Dh8Y93mRNtsDB1Q"},
                                {"name", "Alice \u00c9mile"}});
  out["Entra ID"].claims = login(
      (std::string("https://login.microsoftonline.com/") + tenant + "/v2.0").c_str(),
      "AAAAAAAAAAAAAAAAAAAAAIkzqFVrSaSaFHy782bbtaQ",
      {{"iat", noon - 300},
       {"nbf", noon - 300},
       {"groups", {"00000000-0000-0000-0000-00000000303a", "00000000-0000-0000-0000-000000003039"}},
       {"oid", "00000000-0000-0000-0000-000000000005"},
       {"preferred_username", "alice@example.com"},
       {"tid", tenant},
       {"ver", "2.0"}});
  out["Okta"] = {{{"kid", "k1"}, {"alg", "RS256"}},
                 login("https://example.okta.com", "00uixa271s6x7qt8I0h7",
                       {{"iat", static_cast<double>(noon) + 0.25},
                        {"ver", 1},
                        {"amr", {"mfa", "pwd"}},
                        {"auth_time", noon - 100},
                        {"groups", {"Everyone", "staff"}}})};
  out["Auth0"].claims = login("https://example.eu.auth0.com/", "auth0|62a1",
                              {{"https://example.com/groups", {"staff"}}, {"sid", "x"}});
  out["Keycloak"].claims =
      login("https://kc.example.com/realms/corp", "0a4d7b0e-6c32-4a2f-9d5e-0a1b2c3d4e5f",
            {{"typ", "ID"},
             {"azp", "client-id"},
             {"acr", "1"},
             {"email_verified", false},
             {"groups", {"/staff"}},
             {"realm_access", {{"roles", {"staff"}}}}});
  out["GitLab, people"].claims = login("https://gitlab.com", "1234",
                                       {{"sub_legacy", std::string(64, 'a')},
                                        {"auth_time", noon},
                                        {"groups_direct", {"acme", "acme/staff"}}});
  out["Dex"] = {{{"kid", "k1"}, {"alg", "RS256"}},
                login("https://dex.example.com/dex", "CgcyMzQyNzQ5EgZnaXRodWI",
                      {{"groups", {"acme:staff"}}, {"at_hash", "x"}})};
  out["authentik"].claims =
      login("https://auth.example.com/application/o/quorate/", std::string(64, 'b').c_str(),
            {{"acr", "goauthentik.io/providers/oauth2/default"}, {"groups", {"staff"}}});
  out["GitHub Actions"] = {
      {{"typ", "JWT"}, {"alg", "RS256"}, {"x5t", "k1"}, {"kid", "k1"}},
      job("https://token.actions.githubusercontent.com", "repo:octo/app:environment:Production EU",
          {{"nbf", noon - 600},
           {"exp", noon + 300},
           {"jti", "example-id"},
           {"repository", "octo/app"},
           {"ref", "refs/tags/v1.2.3"},
           {"environment", "Production EU"}})};
  out["GitLab CI"].claims =
      job("https://gitlab.com", "project_path:acme/app:ref_type:tag:ref:v1.2.3",
          {{"nbf", noon - 5},
           {"exp", noon + 3600},
           {"project_path", "acme/app"},
           {"ref_type", "tag"},
           {"ref", "v1.2.3"},
           {"ref_protected", "true"}});
  out["Kubernetes"] = {
      {{"kid", "k1"}, {"alg", "RS256"}},
      job("https://kubernetes.default.svc.cluster.local", "system:serviceaccount:ci:release",
          {{"aud", {std::string("quorate:") + bound_to}},
           {"kubernetes.io", {{"namespace", "ci"}, {"serviceaccount", {{"name", "release"}}}}}})};
  return out;
}

// provider | url | binding | claims
struct Recommended {
  std::string url, binding, claims;
};
std::map<std::string, Recommended> recommended() {
  std::ifstream in(places::tree() + "/docs/use/identity-providers.md");
  const std::regex row(R"(\| ([^|]+) \| `(https[^`]+)` \| `(nonce|audience)` \| `([^`]+)` \|)");
  std::map<std::string, Recommended> out;
  for (std::string line; std::getline(in, line);) {
    std::smatch found;
    if (std::regex_match(line, found, row)) out[found[1]] = {found[2], found[3], found[4]};
  }
  return out;
}

std::string policy_text(const Recommended& provider) {
  std::string url = provider.url;
  if (url.find("TENANT") != std::string::npos) url = replaced(url, "TENANT", tenant);
  return "version = 1\n[[issuer]]\nname = \"idp\"\nurl = \"" + url + "\"\nbinding = \"" +
         provider.binding + "\"\n" +
         (provider.binding == "nonce" ? "audience = \"client-id\"\n" : "") +
         "algorithms = [\"RS256\"]\n[[group]]\nname = \"staff\"\noidc = [{ issuer = \"idp\", "
         "claims = " +
         provider.claims +
         " }]\n[[profile]]\nname = \"by-token\"\nroot = \"files\"\nstatement = \"file\"\n"
         "requester = { groups = [\"staff\"], evidence = \"oidc\" }\n"
         "[profile.file]\nnamespaces = [\"file\"]\n";
}

class ProviderTokens : public ::testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    const auto rows = recommended();
    ASSERT_EQ(rows.size(), shapes().size());
    ASSERT_TRUE(rows.contains(GetParam()));
    policy_ = load(policy_text(rows.at(GetParam())));
    ASSERT_TRUE(providers_.configure(policy_.issuers(), {}));
    (void)providers_.look_up(policy_.issuers().front(), "k1", oidc::Algorithm::rs256, 0);
    const auto fetches = providers_.take_fetches();
    ASSERT_EQ(fetches.size(), 1U);
    const std::string keys = json{{"keys", json::array({key().jwk("k1")})}}.dump();
    ASSERT_TRUE(providers_.fetched(fetches[0].ticket, oidc::Documents{keys, {}}, 0));
  }

  static const testing::ProviderKey& key() {
    static const auto made = testing::ProviderKey::make(testing::ProviderKey::Type::rsa_2048);
    return made;
  }

  // "approved", or the code and why.
  std::string call(const Shape& shape, std::uint64_t after_s = 20) {
    const oidc::Verifier verifier(
        providers_, {noon + after_s, 0},
        [](const std::string&, const std::string&) { return std::nullopt; },
        [](std::string_view) { return false; });
    const auto facts = verifier.validate_token(
        key().token("RS256", shape.header.dump(), shape.claims.dump()), bound_to);
    if (!facts) {
      return std::string(quorate::name(facts.error().code)) + ": " + facts.error().message;
    }
    const statement::Requester who{0, facts->person, std::nullopt, std::nullopt, *facts};
    const Decision decision = judge(policy_, file_statement(), requested_by(who));
    if (decision.status) return "approved";
    return std::string(quorate::name(*code(decision))) + ": " + reason(decision);
  }

  Policy policy_ = Policy::none();
  oidc::Providers providers_;
};

TEST_P(ProviderTokens, AreTakenAsThePageRecommends) {
  const Shape shape = shapes().at(GetParam());
  EXPECT_EQ(call(shape), "approved");
  EXPECT_EQ(call(shape, 290), "approved");  // people are slow
}

TEST_P(ProviderTokens, AreRefusedWithOneClaimOff) {
  const Shape good = shapes().at(GetParam());
  const auto with = [&](const std::string& claim, const json& value) {
    Shape changed = good;
    changed.claims[claim] = value;
    return call(changed);
  };
  for (const ClaimTest& test : policy_.contents().groups.front().claims.front().tests) {
    const std::string refused = with(test.claim, "another");
    EXPECT_THAT(refused, HasSubstr("requester_not_allowed: "));
    EXPECT_THAT(refused, HasSubstr("the token's `" + test.claim + "` is `another`, and must be `" +
                                   test.value + "`"));
  }
  EXPECT_THAT(with("aud", "another"), HasSubstr("token_audience: "));
  EXPECT_THAT(with("iss", "https://another.example.com"), HasSubstr("token_issuer: "));
  const bool is_job = !good.claims.contains("nonce");
  EXPECT_THAT(is_job ? with("aud", "quorate:another") : with("nonce", "another"),
              HasSubstr("token_nonce: "));
}

INSTANTIATE_TEST_SUITE_P(Of, ProviderTokens,
                         ::testing::Values("Google", "Entra ID", "Okta", "Auth0", "Keycloak",
                                           "GitLab, people", "Dex", "authentik", "GitHub Actions",
                                           "GitLab CI", "Kubernetes"),
                         [](const auto& provider) {
                           std::string name = provider.param;
                           std::erase_if(name, [](char c) { return c == ' ' || c == ','; });
                           return name;
                         });

}  // namespace
}  // namespace quorate::policy
