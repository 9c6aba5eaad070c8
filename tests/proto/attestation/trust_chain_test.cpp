#include "proto/attestation/trust_chain.h"

#include <gtest/gtest.h>

#include "tests/proto/attestation/documents.h"

namespace quorate::attestation {
namespace {

TrustChain beginning_with(const Bundle& first) {
  return TrustChain(from_hex_exactly<32>(first.hash()).value());
}

TEST(TrustChain, WalksThroughEveryVersionOfWhichOnlyTheLastMustNotHaveExpired) {
  Bundle first;
  first.expires = today - 500;
  Bundle second = first.next();
  second.roots = {"asia", "eu", "us"};
  second.update = "2 of (asia, eu, us)";
  second.expires = today - 100;
  Bundle third = second.next();
  third.expires = today + 1;

  TrustChain chain = beginning_with(first);
  EXPECT_THAT(chain.trusted(today), FailsWith(Code::configuration));
  EXPECT_EQ(chain.take(first.by({"eu", "us"})).value(), TrustChain::Taken::taken);
  EXPECT_THAT(chain.trusted(today), FailsWith(Code::expired));
  EXPECT_THAT(chain.take(third.by({"asia", "eu", "us"})), FailsWith(Code::field_not_allowed));
  EXPECT_EQ(chain.take(second.by({"eu", "us"})).value(), TrustChain::Taken::taken);
  EXPECT_EQ(chain.take(third.by({"asia", "us"})).value(), TrustChain::Taken::taken);
  EXPECT_EQ(chain.trusted(today).value()->contents.version, 3U);
  EXPECT_THAT(chain.trusted(today + 1), FailsWith(Code::expired));

  EXPECT_EQ(chain.known(2).hashes.size(), 2U);
  EXPECT_EQ(chain.known(2).expires_s, today + 1);

  // What is older changes nothing, whoever brings it again.
  EXPECT_EQ(chain.take(first.by({"eu", "us"})).value(), TrustChain::Taken::known);
  EXPECT_EQ(chain.take(second.by({})).value(), TrustChain::Taken::known);
  EXPECT_EQ(chain.trusted(today).value()->contents.version, 3U);
}

TEST(TrustChain, BeginsWithNothingButTheHashThatWasGiven) {
  const Bundle first;
  Bundle other;
  other.roots = {"eve", "us"};
  other.update = "eve and us";
  TrustChain chain = beginning_with(first);
  EXPECT_THAT(chain.take(first.by({"eu"})), FailsWith(Code::signature_invalid));
  Bundle third = first.next();
  EXPECT_THAT(chain.take(third.by({"eu", "us"})), FailsWith(Code::field_not_allowed));
  EXPECT_TRUE(chain.links().empty());
}

TEST(TrustChain, GoesOnOnlyWhereBothTheOldRootsAndTheNewOnesAgree) {
  const Bundle first;
  Bundle second = first.next();
  second.roots = {"asia", "eu", "oceania"};
  second.update = "asia and oceania";
  TrustChain chain = beginning_with(first);
  ASSERT_TRUE(chain.take(first.by({"eu", "us"})).has_value());
  EXPECT_THAT(chain.take(second.by({"asia", "oceania"})), FailsWith(Code::signature_invalid));
  EXPECT_THAT(chain.take(second.by({"eu", "us"})), FailsWith(Code::signature_invalid));
  EXPECT_THAT(chain.take(second.by({"eu", "eu", "asia", "oceania"})),
              FailsWith(Code::signature_invalid));
  EXPECT_EQ(chain.take(second.by({"asia", "eu", "oceania", "us"})).value(),
            TrustChain::Taken::taken);
}

TEST(TrustChain, EndsWithAProofWhereTwoBundlesOfOneVersionAreSigned) {
  const Bundle first;
  const Bundle second = first.next();
  Bundle other = second;
  other.expires += 1;
  TrustChain chain = beginning_with(first);
  ASSERT_TRUE(chain.take(first.by({"eu", "us"})).has_value());
  ASSERT_TRUE(chain.take(second.by({"eu", "us"})).has_value());
  // Anybody can write one; it stops nothing until the roots have signed it.
  EXPECT_THAT(chain.take(other.by({"eu", "eve"})), FailsWith(Code::signature_invalid));
  EXPECT_TRUE(chain.trusted(today).has_value());
  EXPECT_THAT(chain.take(other.by({"eu", "us"})), FailsWith(Code::equivocation));
  EXPECT_THAT(chain.trusted(today), FailsWith(Code::equivocation));
  EXPECT_TRUE(chain.known(0).hashes.empty());
  EXPECT_THAT(chain.take(second.next().by({"eu", "us"})), FailsWith(Code::equivocation));
  ASSERT_TRUE(chain.split().has_value());
  EXPECT_NE(chain.split()->first.payload, chain.split()->other.payload);
}

TEST(TrustChain, IsTheSameAfterItsEnvelopesWereReadAgain) {
  const Bundle first;
  const Bundle second = first.next();
  TrustChain chain = beginning_with(first);
  ASSERT_TRUE(chain.take(first.by({"eu", "us"})).has_value());
  ASSERT_TRUE(chain.take(second.by({"eu", "us"})).has_value());
  TrustChain again(chain.first());
  for (const TrustChain::Link& link : chain.links()) {
    const auto read = parse_envelope(bytes_of(write(link.envelope)), bundle_form);
    ASSERT_TRUE(read.has_value()) << read.error().message;
    EXPECT_EQ(again.take(*read).value(), TrustChain::Taken::taken);
  }
  EXPECT_EQ(again.trusted(today).value()->hash, chain.trusted(today).value()->hash);
}

TEST(TrustChain, TakesNoOtherDocument) {
  TrustChain chain = beginning_with(Bundle{});
  Envelope access = testing::GatewayFixture().envelope();
  EXPECT_THAT(chain.take(access), FailsWith(Code::unknown_kind));
  access.payload_type = statement::bundle_type;
  EXPECT_THAT(chain.take(access), FailsWith(Code::malformed));
}

}  // namespace
}  // namespace quorate::attestation
