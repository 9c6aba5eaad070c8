#include "proto/attestation/policy_lint.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crypto/base/hex.h"
#include "tests/support/gateway_fixture.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::attestation {
namespace {

using ::testing::ElementsAre;
using testing::GatewayFixture;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using testing::Roots;
using Set = std::set<std::string>;

std::string key_of(std::string_view name) {
  return to_hex(Roots::instance().key(name).public_key().bytes());
}

// Quorums, each run by `ops-NAME`, unless a member list says more.
struct Written {
  std::string roots;
  std::string rule;

  Policy load() const {
    const auto read = [](const std::string& /*path*/) -> Result<std::string> {
      return Roots::instance().jwks();
    };
    auto policy = Policy::load(roots + "[require]\n" + rule, "p", read);
    if (!policy) throw std::runtime_error(policy.error().message);
    return *std::move(policy);
  }
};

std::string quorum(const std::string& name, const std::string& more = {}) {
  return GatewayFixture::root(name, "ed25519", key_of(name), more);
}

std::string provider_root() {
  return GatewayFixture::root(
      "corp-idp", "oidc", "",
      "issuer = \"https://login.example\"\naudience = \"q\"\njwks = \"f\"\n");
}

std::string person_root(const std::string& more) {
  return GatewayFixture::root("carol", "ssh", Roots::instance().person("carol").line("carol@desk"),
                              more);
}

TEST(Lint, SaysWhoCanOpenTheDoorTogether) {
  const Policy policy =
      Written{quorum("eu") + quorum("us") + provider_root(), "rule = \"2 of (eu, us, corp-idp)\"\n"}
          .load();
  const Lint result = lint(policy);
  EXPECT_EQ(result.fewest, 2U);
  EXPECT_TRUE(result.single_roots.empty());
  EXPECT_TRUE(result.single_operators.empty());
  EXPECT_EQ(result.pairs, (std::vector<Set>{{"corp-idp", "eu"}, {"corp-idp", "us"}, {"eu", "us"}}));
  EXPECT_EQ(result.smallest, result.pairs);
  EXPECT_EQ(result.complete, Lint::Complete::yes);
  EXPECT_TRUE(result.indispensable.empty());
  EXPECT_EQ(
      formatted(result, policy),
      "no single root can grant access; corp-idp + eu, corp-idp + us and eu + us together can\n"
      "no single operator can grant access; ops-corp-idp + ops-eu, ops-corp-idp + ops-us and "
      "ops-eu + ops-us together can\n"
      "at least 2 of 3 roots must vouch\n"
      "any one root may be down\n");
}

TEST(Lint, NamesTheQuorumThatFallsWithItsProvider) {
  const Policy policy =
      Written{quorum("eu") + provider_root(), "rule = \"2 of (eu, corp-idp)\"\n"}.load();
  const Lint result = lint(policy, {{"eu", "https://login.example"}});
  EXPECT_EQ(result.single_roots, (std::vector<std::string>{"corp-idp"}));
  EXPECT_TRUE(result.pairs.empty());
  EXPECT_EQ(formatted(result, policy),
            "corp-idp can grant access alone\n"
            "ops-corp-idp can grant access alone\n"
            "at least 2 of 2 roots must vouch\n"
            "nobody gets in while one of corp-idp and eu is down\n"
            "note: eu trusts the tokens of corp-idp, and is compromised if that is: the two count "
            "as one.\n");
}

// Two quorums, and one party: whoever says who people are.
TEST(Lint, NamesTheProviderThatBrowsersLogInWith) {
  const std::string issuer = "https://login.example";
  const Policy policy = Written{quorum("eu") + quorum("us"), "rule = \"2 of (eu, us)\"\n"}.load();
  EXPECT_TRUE(lint(policy).single_roots.empty());
  const Lint result = lint(policy, leans_of_browsers(policy, issuer));
  EXPECT_EQ(result.single_roots, (std::vector<std::string>{issuer}));
  EXPECT_EQ(result.single_operators, (std::vector<std::string>{issuer}));
  EXPECT_EQ(result.notes,
            (std::vector<std::string>{
                "eu trusts the tokens of https://login.example, and is compromised if that is.",
                "us trusts the tokens of https://login.example, and is compromised if that is."}));
  EXPECT_EQ(
      format_browsers({"corp", issuer}, policy),
      "browsers: whoever runs corp can let anybody in alone. A login shows every root the same "
      "token, and nothing else.\n");

  const Policy with_provider =
      Written{quorum("eu") + provider_root(), "rule = \"2 of (eu, corp-idp)\"\n"}.load();
  EXPECT_THAT(format_browsers({"corp", issuer}, with_provider), HasSubstr("anybody in alone"));
}

TEST(Lint, SaysWhereALoginIsNotEnough) {
  const std::string issuer = "https://login.example";
  const Policy policy = Written{quorum("eu") + person_root("person = \"carol@example.com\"\n"),
                                "rule = \"eu and carol\"\n"}
                            .load();
  const Lint result = lint(policy, leans_of_browsers(policy, issuer));
  EXPECT_TRUE(result.single_roots.empty());
  EXPECT_EQ(result.pairs, (std::vector<Set>{{"carol", "eu"}, {"carol", issuer}}));
  EXPECT_THAT(format_browsers({"corp", issuer}, policy), HasSubstr("nobody gets in by a login"));
}

TEST(Lint, WarnsOfPeopleWhoMayVouchForThemselves) {
  const std::string rule = "rule = \"eu and carol\"\n";
  const Policy silent = Written{quorum("eu") + person_root(""), rule}.load();
  EXPECT_THAT(lint(silent).notes, ElementsAre(HasSubstr("vouch for themselves")));
  const Policy named = Written{quorum("eu") + person_root("person = \"carol\"\n"), rule}.load();
  EXPECT_THAT(lint(named).notes, IsEmpty());
}

TEST(Lint, FindsTwoQuorumsThatAreOneInDisguise) {
  const std::string nodes =
      "t = 2\nmembers = [\"" + key_of("alpha") + "\", \"" + key_of("bravo") + "\", \"";
  const Policy policy = Written{quorum("eu", nodes + key_of("carol") + "\"]\n") +
                                    quorum("us", nodes + key_of("eve") + "\"]\n"),
                                "rule = \"eu and us\"\n"}
                            .load();
  const Lint result = lint(policy);
  EXPECT_EQ(result.single_roots, (std::vector<std::string>{"eu", "us"}));
  ASSERT_EQ(result.notes.size(), 1U);
  EXPECT_EQ(result.notes[0],
            "eu and us have 2 nodes in common, enough to sign for both: they are one root in "
            "disguise.");
}

TEST(Lint, FindsNodesThatAreTheirOwnQuorum) {
  const std::string members = "t = 2\nmembers = [\"" + key_of("alpha") + "\", \"" +
                              key_of("bravo") + "\", \"" + key_of("carol") + "\"]\n";
  const Policy policy =
      Written{quorum("eu", members) + GatewayFixture::root("alpha", "node", key_of("alpha")) +
                  GatewayFixture::root("bravo", "node", key_of("bravo")),
              "rule = \"eu and alpha and bravo\"\n"}
          .load();
  const Lint result = lint(policy);
  EXPECT_EQ(result.pairs, (std::vector<Set>{{"alpha", "bravo"}}));  // who sign for eu, too
  EXPECT_EQ(result.notes,
            (std::vector<std::string>{"alpha is a member of eu: the two are not independent.",
                                      "bravo is a member of eu: the two are not independent."}));
}

TEST(Lint, CountsOperatorsWhereThePolicyDoes) {
  std::string roots = quorum("eu") + quorum("us") + quorum("alpha");
  const std::string of_us = "operator = \"ops-us\"";
  roots.replace(roots.find(of_us), of_us.size(), "operator = \"ops-eu\"");
  const Policy policy =
      Written{roots, "rule = \"1 of (eu, us, alpha)\"\ndistinct_operators = 2\n"}.load();
  const Lint result = lint(policy);
  EXPECT_EQ(result.fewest, 2U);
  EXPECT_TRUE(result.single_roots.empty());
  EXPECT_TRUE(result.single_operators.empty());
  EXPECT_EQ(result.smallest, (std::vector<Set>{{"alpha", "eu"}, {"alpha", "us"}}));
  EXPECT_EQ(result.indispensable, (std::vector<std::string>{"alpha"}));
}

TEST(Lint, EndsWhereNobodyCouldCountTheSets) {
  std::string roots;
  std::string names;
  testing::SeededEntropy entropy(3);
  for (int i = 0; i < 64; ++i) {
    const std::string name = "r" + std::to_string(i);
    const auto key = ed25519::SigningKey::draw(entropy).public_key();
    roots += GatewayFixture::root(name, "ed25519", to_hex(key.bytes()));
    names += (names.empty() ? "" : ", ") + name;
  }
  const Policy policy =
      Written{roots, "rule = \"32 of (" + names + ")\"\ndistinct_operators = 40\n"}.load();
  const Lint result = lint(policy);
  EXPECT_EQ(result.fewest, 40U);
  EXPECT_EQ(result.complete, Lint::Complete::no);
  EXPECT_EQ(result.smallest.size(), lint_set_limit);
}

}  // namespace
}  // namespace quorate::attestation
