// Somebody else is revoked while a person is being vouched for: by signers who had the list before.

#include <gtest/gtest.h>

#include "tests/support/gateway_fixture.h"

namespace quorate::attestation {
namespace {

using statement::RevocationEntry;
using statement::RevocationType;
using testing::GatewayFixture;

constexpr std::uint64_t moment = GatewayFixture::now_s;
constexpr std::uint64_t clock_skew = 60;

struct Confirmed {
  std::uint64_t issued_s;
  std::uint64_t ttl_s = 300;
};

// By signers who knew list 3; the gateway has list 4, of `newer_s`.
Decision decide(const Confirmed& vouched, std::uint64_t newer_s,
                const std::vector<RevocationEntry>& revoked = {}) {
  GatewayFixture fixture;
  fixture.statement["rev"]["number"] = 3;
  fixture.statement["iat"] = fixture.statement["nbf"] = vouched.issued_s;
  fixture.statement["exp"] = vouched.issued_s + vouched.ttl_s;
  fixture.lists[1].issued = newer_s;
  fixture.lists[1].entries = revoked;
  return fixture.decide();
}

TEST(ListDelivery, KeepsNobodyOutWhoWasVouchedForInTheMomentsThatItTakes) {
  for (const std::uint64_t after : {0U, 1U, 60U}) {
    const Decision decision = decide({moment - 10}, moment - 10 - after);
    EXPECT_TRUE(decision.is_allowed()) << after << " s after the newer list: " << decision.why;
  }
  EXPECT_EQ(decide({moment - 10}, moment - 10 - 61).reason, Reason::revocation_stale);
}

TEST(ListDelivery, LetsNobodyInWhoStandsOnTheNewerList) {
  const RevocationEntry alice{RevocationType::person, moment + 9999, "alice"};
  for (const std::uint64_t issued_s : {moment - 11, moment - 10, moment}) {
    EXPECT_EQ(decide({issued_s}, moment - 10, {alice}).reason, Reason::revoked);
  }
}

// Whoever asks writes the time himself. With a key that the newer list revokes, and signers who do
// not have that list yet, he could always write the second before it.
TEST(ListDelivery, GivesNobodyMoreTimeThanTheSecondBeforeTheList) {
  constexpr std::uint64_t ttl_s = 30;
  constexpr std::uint64_t too_long_ago = moment - ttl_s - clock_skew + 1;
  for (const std::uint64_t newer_s : {too_long_ago, too_long_ago + 1, moment}) {
    const bool was_before = decide({newer_s - 1, ttl_s}, newer_s).is_allowed();
    EXPECT_EQ(was_before, newer_s > too_long_ago);
    for (const std::uint64_t after : {0U, 20U, 60U}) {
      EXPECT_EQ(decide({newer_s + after, ttl_s}, newer_s).is_allowed(), was_before)
          << "a list of " << moment - newer_s << " s ago, and a statement " << after << " s later";
    }
  }
}

TEST(ListDelivery, CountsFromTheFirstOfTwoListsOfOneNumber) {
  GatewayFixture fixture;
  fixture.statement["rev"]["number"] = 3;
  fixture.statement["iat"] = fixture.statement["nbf"] = moment;
  fixture.statement["exp"] = moment + 300;
  fixture.lists[1].issued = moment - 100;
  fixture.lists.push_back(fixture.lists[1]);
  fixture.lists[2].issued = moment;
  EXPECT_EQ(fixture.decide().reason, Reason::revocation_stale);
}

TEST(ListDelivery, LetsNobodyInByAClockThatWentBack) {
  for (const std::uint64_t behind : {600U, 601U}) {
    GatewayFixture fixture;
    fixture.lists[1].issued = moment + behind;
    const Decision decision = fixture.decide();
    EXPECT_EQ(decision.is_allowed(), behind == 600) << decision.why;
  }
}

TEST(ListDelivery, ShutsOutASubjectOfTheGatewaysProvider) {
  const std::map<std::string, std::string> providers = {{"https://id.example", "corp"}};
  GatewayFixture fixture;
  fixture.context.provider_names = &providers;
  fixture.lists[1].entries = {{RevocationType::person, moment + 9999, "corp:00u1"}};
  fixture.statement["sub"]["idp_sub"] = "00u1";
  fixture.statement["sub"]["idp"] = "https://other.example";
  EXPECT_TRUE(fixture.decide().is_allowed());
  fixture.statement["sub"]["idp"] = "https://id.example";
  fixture.statement["jti"] = std::string(32, 'b');
  EXPECT_EQ(fixture.decide().reason, Reason::revoked);
}

}  // namespace
}  // namespace quorate::attestation
