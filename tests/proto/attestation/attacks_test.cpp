// The table of attacks: proto/attestation refuses each with the reason that it documents.

#include "tests/proto/attestation/attacks.h"

#include <set>

#include <gtest/gtest.h>

namespace quorate::attestation {
namespace {

using testing::GatewayFixture;

void run(const std::vector<Attack>& attacks, SignatureCache* cache) {
  std::set<std::string> seen;
  for (const Attack& attack : attacks) {
    SCOPED_TRACE(attack.what);
    EXPECT_TRUE(seen.insert(attack.what).second) << "twice in the table";
    GatewayFixture fixture;
    fixture.context.signature_cache = cache;
    const Decision decision = attack.at(fixture);
    EXPECT_FALSE(decision.is_allowed());
    EXPECT_EQ(name(decision.reason), name(attack.reason)) << decision.why;
    EXPECT_FALSE(decision.why.empty());
  }
}

void run(const std::vector<Attack>& attacks) {
  run(attacks, nullptr);
  SCOPED_TRACE("with the honest signatures in a cache");
  SignatureCache cache;
  GatewayFixture honest;
  honest.signers = {"eu", "us", "hsm", "old-ca"};
  honest.context.signature_cache = &cache;
  ASSERT_TRUE(honest.decide().is_allowed());
  run(attacks, &cache);
}

TEST(CachedSignatures, CountOnlyForTheirKeyAndMessage) {
  for (const char* signer : {"eu", "hsm", "old-ca"}) {
    SCOPED_TRACE(signer);
    GatewayFixture fixture;
    const Policy policy = fixture.policy();
    const TrustRoot& root = policy.find(signer)->trust;
    const SignedMessage message(fixture.envelope());
    const Bytes signature = fixture.vouch(signer, fixture.payload());
    Bytes damaged = signature;
    damaged.back() ^= 1;
    TrustRoot replaced = policy.find("us")->trust;
    replaced.name = signer;
    fixture.statement["act"] = "delete";
    SignatureCache cache;
    for (int round = 0; round < 2; ++round) {
      EXPECT_TRUE(cache.check(root, message, signature));
      EXPECT_FALSE(cache.check(replaced, message, signature));
      EXPECT_FALSE(cache.check(root, SignedMessage(fixture.envelope()), signature));
      EXPECT_FALSE(cache.check(root, message, damaged));
      EXPECT_EQ(cache.size(), 1U);
    }
  }
}

TEST(CachedSignatures, StayWithinTheLimit) {
  SignatureCache cache(3);
  GatewayFixture fixture;
  fixture.context.signature_cache = &cache;
  for (const char digit : {'1', '2', '3', '4'}) {
    fixture.statement["jti"] = std::string(32, digit);
    EXPECT_TRUE(fixture.decide().is_allowed());
    EXPECT_GT(cache.size(), 0U);
    EXPECT_LE(cache.size(), 3U);
  }
}

TEST(Attacks, WithoutOneTheDoorOpens) {
  GatewayFixture fixture;
  const Decision decision = fixture.decide();
  EXPECT_TRUE(decision.is_allowed()) << name(decision.reason) << ": " << decision.why;
  EXPECT_EQ(decision.vouched(), (std::set<std::string>{"eu", "us"}));
  EXPECT_TRUE(decision.not_checked.empty());
}

TEST(Attacks, EachRootOpensItWithAnother) {
  for (const char* name : {"alpha", "carol", "corp-idp", "hsm", "old-ca", "us"}) {
    GatewayFixture fixture;
    fixture.signers = {"eu", name};
    const Decision decision = fixture.decide();
    EXPECT_TRUE(decision.is_allowed()) << name << ": " << to_json(decision);
  }
}

// Whoever verifies may call a root otherwise; but not by the name of another one.
TEST(Attacks, ASignatureIsTriedWithWhomItNamesOrWithAll) {
  GatewayFixture fixture;
  Envelope envelope = fixture.envelope();
  for (const char* keyid : {"", "our name for it"}) {
    envelope.signatures[1].keyid = keyid;
    EXPECT_TRUE(fixture.decide(envelope).is_allowed()) << keyid;
    fixture.memory = {};
  }
  envelope.signatures[1].keyid = "hsm";
  EXPECT_EQ(fixture.decide(envelope).reason, Reason::rule_unmet);
}

// Provider's tokens cost as much as any signature.
class CountingValidator final : public TokenValidator {
 public:
  Result<std::string> validate_token(const Question& /*question*/) const override {
    ++asked;
    return fail(Code::token_invalid, "no token");
  }
  mutable std::size_t asked = 0;
};

TEST(Attacks, OfAStrangerCostLittle) {
  GatewayFixture fixture;
  Envelope envelope = fixture.envelope();
  envelope.signatures.assign(16, {"nobody", Bytes(64, 7)});
  const Policy policy = fixture.policy();
  const CountingValidator judge;
  EXPECT_TRUE(who_vouches(envelope, policy, &judge, GatewayFixture::now_s).names.empty());
  EXPECT_LE(judge.asked * policy.roots().size(), 16 + policy.roots().size());
}

// The policy has a person's key and not his name, and he is the subject himself.
TEST(Attacks, ByWhoeverVouchesForHimselfAreNotSilent) {
  GatewayFixture fixture;
  fixture.signers = {"eu", "carol"};
  fixture.statement["sub"]["id"] = "corp:00u1x7";
  const Decision decision = fixture.decide();
  EXPECT_TRUE(decision.is_allowed()) << decision.why;
  EXPECT_EQ(decision.not_checked, (std::vector<std::string>{"person of carol"}));
  const std::string name = "name = \"carol\"\n";
  fixture.roots.replace(fixture.roots.find(name), name.size(), name + "person = \"corp:00u1x7\"\n");
  fixture.memory = {};
  const Decision named = fixture.decide();
  EXPECT_EQ(named.reason, Reason::rule_unmet);
  EXPECT_TRUE(named.not_checked.empty());
}

TEST(Attacks, OnTheEnvelopeAreRefused) { run(attacks_on_the_envelope()); }
TEST(Attacks, OnTheCountOfRootsAreRefused) { run(attacks_on_the_count()); }
TEST(Attacks, WithOtherSignaturesAreRefused) { run(attacks_with_other_signatures()); }
TEST(Attacks, OnTheStatementAreRefused) { run(attacks_on_the_statement()); }
TEST(Attacks, OnAudienceResourceAndHolderAreRefused) { run(attacks_on_what_it_is_for()); }
TEST(Attacks, OnTimeAreRefused) { run(attacks_on_time()); }

}  // namespace
}  // namespace quorate::attestation
