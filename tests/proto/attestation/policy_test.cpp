#include "proto/attestation/policy.h"

#include <gtest/gtest.h>

#include "crypto/base/hex.h"
#include "tests/support/gateway_fixture.h"

namespace quorate::attestation {
namespace {

using testing::GatewayFixture;
using testing::ProviderKey;
using testing::Roots;

std::string hex(std::string_view name) {
  return to_hex(Roots::instance().key(name).public_key().bytes());
}

std::string require(const std::string& rule, const std::string& more = {}) {
  return "[require]\nrule = \"" + rule + "\"\n" + more;
}

std::string two() {
  return GatewayFixture::root("eu", "ed25519", hex("eu")) +
         GatewayFixture::root("us", "ed25519", hex("us"));
}

std::string provider(const std::string& name, const std::string& issuer, const std::string& file) {
  return GatewayFixture::root(
      name, "oidc", "",
      "issuer = \"" + issuer + "\"\naudience = \"quorate\"\njwks = \"" + file + "\"\n");
}

Result<std::string> read_beside(const std::string& path) {
  static const std::string other =
      nlohmann::json{{"keys", {ProviderKey::make(ProviderKey::Type::p384).jwk("x")}}}.dump();
  if (path == "corp.json") return Roots::instance().jwks();
  if (path == "other.json") return other;
  if (path == "same-as-eu.json") {
    const auto point = Roots::instance().key("eu").public_key().bytes();
    const std::string x = testing::base64url(std::string(text_of(point)));
    return nlohmann::json{{"keys", {{{"kty", "OKP"}, {"crv", "Ed25519"}, {"x", x}}}}}.dump();
  }
  if (path == "empty.json") return std::string(R"({"keys":[]})");
  return fail(Code::io, "there is no " + path);
}

Result<Policy> load(const std::string& text) {
  return Policy::load(text, "access.toml", read_beside);
}

TEST(Policy, IsLoadedAsItIsWritten) {
  const auto policy =
      load(two() +
           GatewayFixture::root("carol", "ssh", Roots::instance().person("carol").line("x"),
                                "person = \"carol@example.com\"\npresence = \"verified\"\n") +
           require("1 of (eu, us) and carol",
                   "distinct_operators = 2\nmax_life = \"5m\"\nsingle_use = true\n"));
  ASSERT_TRUE(policy.has_value()) << policy.error().message;
  EXPECT_EQ(policy->roots().size(), 3U);
  EXPECT_EQ(policy->find("carol")->person, "carol@example.com");
  EXPECT_EQ(policy->find("carol")->presence, Presence::verified);
  EXPECT_EQ(policy->distinct_operators(), 2U);
  EXPECT_EQ(policy->max_lifetime_s(), 300U);
  EXPECT_EQ(policy->use(), Use::single);
  EXPECT_TRUE(policy->is_met({"us", "carol"}));
  EXPECT_FALSE(policy->is_met({"us", "eu"}));
}

TEST(Policy, HasDefaultsThatAskForMoreAndNotForLess) {
  const auto policy = load(two() + require("eu and us"));
  ASSERT_TRUE(policy.has_value()) << policy.error().message;
  EXPECT_EQ(policy->distinct_operators(), 1U);
  EXPECT_EQ(policy->max_lifetime_s(), 3600U);
  EXPECT_EQ(policy->use(), Use::repeated);
}

TEST(Policy, FindsARootByItsHintUnderAnyName) {
  const auto policy = load(two() + require("eu and us"));
  const Root* us = policy->find("us");
  EXPECT_EQ(policy->hinted(us->keyid()), us);
  EXPECT_EQ(policy->hinted("us"), us);
  EXPECT_EQ(policy->hinted("asia"), nullptr);
}

struct Wrong {
  std::string what;
  std::string text;
  std::string says;  // a piece of the message: where it is, and what belongs there
};

TEST(Policy, ThatCouldBeMetByFewerThanItSeemsDoesNotLoad) {
  const std::string carol = Roots::instance().person("carol").line("x");
  const std::string alice = Roots::instance().person("alice").line("x");
  const std::string small_order =
      "0000000000000000000000000000000000000000000000000000000000000000";
  const std::vector<Wrong> all = {
      {"no rule", two(), "access.toml:1: `require` is missing"},
      {"an empty rule", two() + require(""), "expected a name or a number"},
      {"0 of", two() + require("0 of (eu, us)"), "demands nothing"},
      {"more than there are", two() + require("3 of (eu, us)"), "can't be met"},
      {"an unknown name", two() + require("2 of (eu, us, asia)"), "asia is not one of the roots"},
      {"a name twice in the rule", two() + require("1 of (eu, us) and eu"),
       "eu is in the rule twice"},
      {"a name twice among the roots",
       two() + GatewayFixture::root("eu", "ed25519", hex("alpha")) + require("eu and us"),
       "`name`: expected a name that no other root has"},
      {"a root that no rule asks for", two() + require("eu"), "this root would never be asked"},
      {"one key under two names",
       two() + GatewayFixture::root("eu2", "ed25519", hex("eu")) + require("2 of (eu, eu2, us)"),
       "eu and eu2 have the same key"},
      {"one key under two types",
       two() + GatewayFixture::root("eu2", "node", hex("eu")) + require("2 of (eu, eu2, us)"),
       "eu and eu2 have the same key"},
      {"one key as a quorum's and a person's",
       two() + GatewayFixture::root("eu2", "ssh", Roots::instance().person("eu").line("x")) +
           require("2 of (eu, eu2, us)"),
       "eu and eu2 have the same key"},
      {"one key as a quorum's and a provider's",
       two() + provider("idp", "https://a.example", "same-as-eu.json") +
           require("2 of (eu, idp, us)"),
       "eu and idp have the same key"},
      {"two providers with a key in common",
       provider("a", "https://a.example", "corp.json") +
           provider("b", "https://b.example", "corp.json") + require("a and b"),
       "a and b have the same key"},
      {"one provider twice",
       provider("a", "https://a.example", "corp.json") +
           provider("b", "https://a.example", "other.json") + require("a and b"),
       "a and b have the same key"},
      {"one person with two keys",
       GatewayFixture::root("carol", "ssh", carol) +
           GatewayFixture::root("carol-2", "ssh", alice, "person = \"carol\"\n") +
           require("carol and carol-2"),
       "are both carol"},
      {"a key of small order", GatewayFixture::root("eu", "ed25519", small_order) + require("eu"),
       "64 hex digits of a public key"},
      {"a key that is none", GatewayFixture::root("eu", "ed25519", "abcd") + require("eu"),
       "access.toml:5: `key`"},
      {"a key of another type", GatewayFixture::root("eu", "rsa", hex("eu")) + require("eu"),
       "base64 of the DER SubjectPublicKeyInfo"},
      {"a provider without keys", provider("a", "https://a.example", "empty.json") + require("a"),
       "no key that signs tokens"},
      {"a provider whose key file is missing",
       provider("a", "https://a.example", "none.json") + require("a"), "there is no none.json"},
      {"0 operators", two() + require("eu and us", "distinct_operators = 0\n"), "from 1 to 64"},
      {"more operators than there are", two() + require("eu and us", "distinct_operators = 3\n"),
       "at most 2"},
      {"a life of two hours", two() + require("eu and us", "max_life = \"2h\"\n"), "at most 1h"},
      {"a misspelt key", two() + require("eu and us", "distinct_operator = 2\n"),
       "there is no setting `distinct_operator` here"},
      {"no operator",
       "[[root]]\nname = \"eu\"\ntype = \"ed25519\"\nkey = \"" + hex("eu") + "\"\n" + require("eu"),
       "`operator` is missing"},
      {"no roots", require("eu"), "there is no [[root]]"},
      {"no TOML", "rule: eu", "not TOML"},
  };
  for (const Wrong& wrong : all) {
    SCOPED_TRACE(wrong.what);
    const auto policy = load(wrong.text);
    ASSERT_FALSE(policy.has_value());
    EXPECT_EQ(policy.error().code, Code::configuration);
    EXPECT_TRUE(policy.error().message.starts_with("access.toml:")) << policy.error().message;
    EXPECT_NE(policy.error().message.find(wrong.says), std::string::npos) << policy.error().message;
  }
}

TEST(Policy, TakesItsRootsFromATrustBundle) {
  const std::string text = require("eu and carol");
  EXPECT_TRUE(Policy::needs_bundle(text, "access.toml").value());
  EXPECT_FALSE(Policy::needs_bundle(two() + text, "access.toml").value());

  statement::BundleContents bundle;
  for (const char* name : {"carol", "eu", "us"}) {
    const auto type =
        std::string(name) == "carol" ? TrustRoot::Type::ssh : TrustRoot::Type::ed25519;
    bundle.roots.push_back({name, type, std::string("ops-") + name,
                            ssh::PublicKey::of(Roots::instance().key(name).public_key())});
  }
  const auto policy = Policy::load(text, "access.toml", bundle);
  ASSERT_TRUE(policy.has_value()) << policy.error().message;
  EXPECT_EQ(policy->roots().size(), 2U);  // nobody asks for `us`
  EXPECT_EQ(policy->find("carol")->person, "carol");
  const auto named = Policy::load(text + "[person]\ncarol = \"carol@example.com\"\n", "p", bundle);
  ASSERT_TRUE(named.has_value()) << named.error().message;
  EXPECT_EQ(named->find("carol")->person, "carol@example.com");
  EXPECT_FALSE(Policy::load(text + "[person]\neu = \"eu\"\n", "p", bundle).has_value());

  bundle.roots.pop_back();
  bundle.roots.pop_back();
  EXPECT_FALSE(Policy::load(text, "access.toml", bundle).has_value());
  EXPECT_FALSE(Policy::load(two() + require("eu and us"), "access.toml", bundle).has_value());
}

}  // namespace
}  // namespace quorate::attestation
