#include "client/rpc/attest/payload.h"

#include <gtest/gtest.h>

#include <functional>

#include "tests/support/seeded_entropy.h"

namespace quorate::attest {
namespace {

constexpr std::uint64_t now = 1'800'000'000;

AgreedConstraints terms() {
  return {"staff", std::string(64, 'a'), "{person}", 600, "people", 3, 2, std::string(64, 'b')};
}

Params params() {
  Params out;
  out.audience = {"https://gw.example"};
  out.resources = {"wiki/home"};
  out.actions = {"read"};
  out.person = "alice";
  out.key = "SHA256:" + std::string(42, 'A') + "A";
  return out;
}

Result<Bytes> composed(const Params& of) {
  testing::SeededEntropy entropy(1);
  return compose(of, terms(), now, entropy);
}

TEST(Payload, SaysWhatWasWishedAndWhatTheNodesDemand) {
  const auto payload = composed(params());
  ASSERT_TRUE(payload.has_value()) << payload.error().message;
  const auto read = statement::parse_access(*payload);
  ASSERT_TRUE(read.has_value()) << read.error().message;
  EXPECT_EQ(read->aud, params().audience);
  EXPECT_EQ(read->sub_id, "alice");
  EXPECT_EQ(read->pol_sha256, terms().profile_sha256);
  EXPECT_EQ(read->rev_number, 3U);
  EXPECT_EQ(read->bundle_version, 2U);
  EXPECT_EQ(read->iat, now);
  EXPECT_EQ(read->exp, now + default_lifetime_s);
}

TEST(Payload, LivesNoLongerThanTheProfileAllows) {
  Params long_lived = params();
  long_lived.ttl_s = 601;
  const auto refused = composed(long_lived);
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code, Code::validity_not_allowed);
  long_lived.ttl_s = 600;
  EXPECT_TRUE(composed(long_lived).has_value());
}

TEST(Payload, OfTextThatIsNoTextIsRefused) {
  Params broken = params();
  broken.resources = {"wiki/\xff"};
  const auto refused = composed(broken);
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code, Code::malformed);
}

TEST(Payload, ComesBackFromWhatTheRootsSign) {
  const Bytes payload = composed(params()).value();
  const auto back = without_req(statement::with_req(payload));
  ASSERT_TRUE(back.has_value()) << back.error().message;
  EXPECT_EQ(*back, payload);
}

TEST(Payload, WithTheHashOfAnotherIsRefused) {
  Bytes signed_payload = statement::with_req(composed(params()).value());
  const std::string_view text = text_of(signed_payload);
  const std::size_t action = text.find("read");
  ASSERT_NE(action, std::string_view::npos);
  signed_payload[action] = 'b';
  const auto refused = without_req(signed_payload);
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code, Code::malformed);
}

}  // namespace
}  // namespace quorate::attest
