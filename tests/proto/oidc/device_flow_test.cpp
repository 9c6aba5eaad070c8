#include "proto/oidc/login_flows.h"

#include <gmock/gmock.h>

#include "platform/http/message.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::oidc {
namespace {

using ::testing::HasSubstr;

// RFC 8628, section 3.2.
constexpr std::string_view rfc_grant = R"({
  "device_code": "GmRhmhcxhwAzkoEqiMEg_DnyEysNkuNhszIySk9eS", "user_code": "WDJB-MJHT",
  "verification_uri": "https://example.com/device",
  "verification_uri_complete": "https://example.com/device?user_code=WDJB-MJHT",
  "expires_in": 1800, "interval": 5})";

TEST(DeviceFlow, ReadsTheExampleOfRfc8628) {
  const DeviceGrant grant = parse_device_grant(200, rfc_grant).value();
  EXPECT_EQ(grant.user_code, "WDJB-MJHT");
  EXPECT_EQ(grant.page, "https://example.com/device?user_code=WDJB-MJHT");
  EXPECT_EQ(grant.expires_in_s, 1800U);
  EXPECT_EQ(grant.interval_s, 5U);
}

TEST(DeviceFlow, AsksForTheRequestsNonce) {
  testing::SeededEntropy entropy(1);
  const auto flow = AuthorizationFlow::draw(entropy, "of-the-request");
  const auto form = http::parse_form(device_form({"a b&c", ""}, flow, {})).value();
  EXPECT_EQ(form.at("nonce"), "of-the-request");
  EXPECT_EQ(form.at("client_id"), "a b&c");
}

TEST(DeviceFlow, ShowsNoCodeOrPageThatCouldMisleadATerminalOrAPerson) {
  for (const char* body :
       {R"({"device_code":"d","user_code":"\u001b[2J","verification_uri":"https://a.example/"})",
        R"({"device_code":"d","user_code":"u","verification_uri":"http://a.example/"})",
        R"({"user_code":"u","verification_uri":"https://a.example/"})", "<html>"}) {
    EXPECT_FALSE(parse_device_grant(200, body)) << body;
  }
  EXPECT_THAT(parse_device_grant(400, R"({"error":"unauthorized_client"})").error().message,
              HasSubstr("unauthorized_client"));
}

TEST(DeviceFlow, WaitsAndSlowsDownUntilThePersonHasAnswered) {
  DeviceGrant grant = parse_device_grant(200, rfc_grant).value();
  EXPECT_EQ(read_poll(400, R"({"error":"authorization_pending"})", grant).value(), std::nullopt);
  EXPECT_EQ(grant.interval_s, 5U);
  EXPECT_EQ(read_poll(400, R"({"error":"slow_down"})", grant).value(), std::nullopt);
  EXPECT_EQ(grant.interval_s, 10U);
  EXPECT_EQ(read_poll(200, R"({"id_token":"a.b.c"})", grant).value(), "a.b.c");
  EXPECT_THAT(read_poll(400, R"({"error":"access_denied"})", grant).error().message,
              HasSubstr("access_denied"));
}

TEST(PastedAddress, GivesItsQueryHoweverItWasCopied) {
  for (const char* pasted :
       {"http://127.0.0.1:8357/callback?code=c&state=s",
        "  127.0.0.1:8357/callback?code=c&state=s\r",
        "'http://127.0.0.1:8357/callback?code=c&state=s'", "code=c&state=s#_=_"}) {
    EXPECT_EQ(query_of_pasted(pasted), "code=c&state=s") << pasted;
  }
}

TEST(PastedAddress, CountsOnlyFromTheProviderThatWasAsked) {
  const std::string issuer = "https://id.example";
  EXPECT_EQ(code_of({"s", "c", "", issuer}, issuer, true).value(), "c");
  EXPECT_EQ(code_of({"s", "c", "", std::nullopt}, issuer, false).value(), "c");
  EXPECT_EQ(code_of({"s", "c", "", std::nullopt}, issuer, true).error().code, Code::token_issuer);
  EXPECT_EQ(code_of({"s", "c", "", "https://other"}, issuer, false).error().code,
            Code::token_issuer);
  EXPECT_THAT(code_of({"s", "", "access_denied", issuer}, issuer, true).error().message,
              HasSubstr("access_denied"));
}

}  // namespace
}  // namespace quorate::oidc
