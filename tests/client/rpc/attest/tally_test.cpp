#include "client/rpc/attest/gather.h"

#include <gtest/gtest.h>

#include "crypto/base/hex.h"
#include "tests/support/person.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::attest {
namespace {

using Kind = RootOutcome::Kind;
using Names = std::vector<std::string>;

std::string root(const std::string& name, const std::string& type, const std::string& key) {
  return "[[root]]\nname = \"" + name + "\"\ntype = \"" + type + "\"\nkey = \"" + key +
         "\"\noperator = \"ops-" + name + "\"\n";
}

// Two quorums and two people.
attestation::Policy policy(const std::string& rule) {
  testing::SeededEntropy entropy(7);
  std::string text;
  for (const char* const quorum : {"eu", "us"}) {
    text +=
        root(quorum, "ed25519", to_hex(ed25519::SigningKey::draw(entropy).public_key().bytes()));
  }
  for (const char* const person : {"carol", "dave"}) {
    text += root(person, "ssh", testing::Person{ed25519::SigningKey::draw(entropy)}.line(person));
  }
  text += "[require]\nrule = \"" + rule + "\"\n";
  const auto loaded = attestation::Policy::load(
      text, "policy.toml",
      [](const std::string& file) -> Result<std::string> { return fail(Code::io, file); });
  EXPECT_TRUE(loaded.has_value()) << loaded.error().message;
  return loaded.value();
}

std::map<std::string, RequesterKind> everybody() {
  return {{"eu", RequesterKind::machine},
          {"us", RequesterKind::machine},
          {"carol", RequesterKind::person},
          {"dave", RequesterKind::person}};
}

Kind kind_of(const Tally& tally, const std::string& name) {
  for (const RootOutcome& outcome : tally.outcomes()) {
    if (outcome.root == name) return outcome.kind;
  }
  ADD_FAILURE() << name << " is in no outcome";
  return Kind::not_asked;
}

TEST(Tally, AsksAllQuorumsAtOnceAndStopsWhenTheRuleIsMet) {
  Tally tally(policy("2 of (eu, us, carol, dave)"), everybody());
  EXPECT_EQ(tally.next(), (Names{"eu", "us"}));
  tally.heard({"eu", Kind::vouched});
  EXPECT_TRUE(tally.next().empty());
  EXPECT_FALSE(tally.is_over());
  tally.heard({"us", Kind::vouched});
  EXPECT_TRUE(tally.next().empty());
  EXPECT_TRUE(tally.is_met());
  EXPECT_EQ(kind_of(tally, "carol"), Kind::not_needed);
}

TEST(Tally, WhoeverHasNotAnsweredWhenTheRuleIsMetWasNotNeeded) {
  Tally tally(policy("1 of (eu, us, carol, dave)"), everybody());
  tally.next();
  tally.heard({"us", Kind::vouched});
  EXPECT_TRUE(tally.is_over());
  EXPECT_EQ(kind_of(tally, "eu"), Kind::not_needed);
}

TEST(Tally, PeopleAreAskedLastAndOneAfterTheOther) {
  Tally tally(policy("2 of (eu, us, carol, dave)"), everybody());
  tally.next();
  tally.heard({"eu", Kind::vouched});
  tally.heard({"us", Kind::refused, "requester_not_allowed"});
  EXPECT_EQ(tally.next(), Names{"carol"});
  tally.heard({"carol", Kind::vouched});
  EXPECT_TRUE(tally.next().empty());
  EXPECT_TRUE(tally.is_met());
  EXPECT_EQ(kind_of(tally, "dave"), Kind::not_needed);
}

TEST(Tally, NobodyIsAskedForAWordThatCanNotDecide) {
  Tally tally(policy("eu and 1 of (us, carol, dave)"), everybody());
  tally.next();
  tally.heard({"eu", Kind::refused, "revoked"});
  tally.heard({"us", Kind::vouched});
  EXPECT_TRUE(tally.next().empty());
  EXPECT_TRUE(tally.is_over());
  EXPECT_FALSE(tally.is_met());
  EXPECT_EQ(kind_of(tally, "carol"), Kind::not_asked);
}

TEST(Tally, KnowsWhetherMoreNodesWouldHaveHelped) {
  Tally tally(policy("eu and 1 of (us, carol, dave)"), everybody());
  tally.next();
  tally.heard({"eu", Kind::unreachable, "too_few_nodes"});
  tally.heard({"us", Kind::vouched});
  EXPECT_TRUE(tally.lacks_only_reach());
  tally.heard({"eu", Kind::refused, "revoked"});
  EXPECT_FALSE(tally.lacks_only_reach());
}

TEST(Tally, WhoVouchedBeforeIsNotAskedAgain) {
  Tally tally(policy("2 of (eu, us, carol, dave)"), everybody());
  tally.heard({"eu", Kind::vouched});
  EXPECT_EQ(tally.next(), Names{"us"});
}

}  // namespace
}  // namespace quorate::attest
