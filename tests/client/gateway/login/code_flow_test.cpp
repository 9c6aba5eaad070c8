#include "proto/oidc/login_flows.h"

#include <gtest/gtest.h>

#include "platform/http/message.h"
#include "proto/oidc/jws.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::login {
namespace {

SecretBytes<32> secret_of(const std::string& base64url) {
  Bytes bytes = jose::from_base64url(base64url, "the test's own text").value();
  return SecretBytes<32>(std::span<std::uint8_t, 32>(bytes));
}

TEST(CodeFlow, TheChallengeIsThatOfRfc7636AppendixB) {
  oidc::AuthorizationFlow flow{"state", "nonce",
                               secret_of("dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk")};
  const oidc::Client client{"quorate", "https://wiki.example.com/quorate/callback"};
  const std::string url = oidc::authorization_url("https://id.example.com/auth", client, flow, {});
  const auto fields = http::parse_form(url.substr(url.find('?') + 1)).value();
  EXPECT_EQ(fields.at("code_challenge"), "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
  EXPECT_EQ(fields.at("code_challenge_method"), "S256");
  EXPECT_EQ(fields.at("redirect_uri"), client.redirect_uri);
  EXPECT_FALSE(fields.contains("prompt"));
  EXPECT_NE(oidc::exchange_form(client, "c", flow)
                .find("code_verifier=dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"),
            std::string::npos);
}

TEST(CodeFlow, NoTwoTripsHaveAnythingInCommon) {
  testing::SeededEntropy entropy(1);
  const oidc::AuthorizationFlow one = oidc::AuthorizationFlow::draw(entropy);
  const oidc::AuthorizationFlow two = oidc::AuthorizationFlow::draw(entropy);
  EXPECT_EQ(one.state.size(), 43U);
  EXPECT_NE(one.state, two.state);
  EXPECT_NE(one.nonce, two.nonce);
  EXPECT_NE(one.verifier.expose(), two.verifier.expose());
}

TEST(CodeFlow, AnEndpointKeepsTheQueryItHas) {
  testing::SeededEntropy entropy(1);
  const std::string url =
      oidc::authorization_url("https://id.example.com/auth?tenant=7", {"q", "r"},
                              oidc::AuthorizationFlow::draw(entropy), {"openid", "none", "a&b"});
  EXPECT_TRUE(url.starts_with("https://id.example.com/auth?tenant=7&response_type=code&")) << url;
  EXPECT_TRUE(url.ends_with("&prompt=none&id_token_hint=a%26b")) << url;
}

// Entra's tokens with 200 groups are longer than what proxies hand on in a header.
TEST(CodeFlow, AHintThatMakesTheUrlTooLongIsLeftOut) {
  testing::SeededEntropy entropy(1);
  const auto url = [&](std::size_t size) {
    return oidc::authorization_url("https://id.example.com/auth", {"q", "r"},
                                   oidc::AuthorizationFlow::draw(entropy),
                                   {"openid", "none", std::string(size, 'x')});
  };
  EXPECT_NE(url(1'500).find("id_token_hint="), std::string::npos);
  EXPECT_EQ(url(3'000).find("id_token_hint="), std::string::npos);
  EXPECT_TRUE(url(12'000).ends_with("&prompt=none"));
}

TEST(CodeFlow, TheWayOutShowsWhoseSessionEnds) {
  EXPECT_EQ(oidc::logout_url("", "q", "token"), "");
  EXPECT_EQ(oidc::logout_url("https://id.example.com/bye?a=1", "q", "to.k&n"),
            "https://id.example.com/bye?a=1&client_id=q&id_token_hint=to.k%26n");
  EXPECT_EQ(oidc::logout_url("https://id.example.com/bye", "q", std::string(12'000, 'x')),
            "https://id.example.com/bye?client_id=q");
}

TEST(CodeFlow, AnAnswerIsACodeOrAnErrorAndNeverBothOrTwice) {
  const auto code = oidc::parse_return("state=s&code=a%2Bb+c&iss=https%3A%2F%2Fid");
  ASSERT_TRUE(code);
  EXPECT_EQ(code->code, "a+b c");
  EXPECT_EQ(code->issuer, "https://id");
  EXPECT_EQ(oidc::parse_return("error=access_denied&state=s&extra=1")->error, "access_denied");

  const std::string long_code(4097, 'c');
  for (const std::string& query :
       {std::string(), std::string("code=c"), std::string("state=s"), std::string("state=&code=c"),
        std::string("state=s&code=c&error=e"), std::string("state=s&code=c&code=d"),
        std::string("state=s&state=t&code=c"), std::string("state=s&code=%zz"),
        std::string("state=s&code=%4"), "state=s&code=" + long_code}) {
    const auto read = oidc::parse_return(query);
    ASSERT_FALSE(read) << query;
    EXPECT_EQ(read.error().code, Code::malformed) << query;
  }
}

TEST(CodeFlow, ATokenComesFromASoundAnswerOnly) {
  EXPECT_EQ(oidc::id_token_of(200, R"({"id_token":"a.b.c","token_type":"bearer"})").value(),
            "a.b.c");
  const auto reason = [](unsigned status, const char* body) {
    const auto token = oidc::id_token_of(status, body);
    return token ? "a token" : token.error().message;
  };
  EXPECT_NE(reason(400, R"({"error":"invalid_grant"})").find("invalid_grant"), std::string::npos);
  EXPECT_NE(reason(400, R"({"id_token":"a.b.c"})").find("status 400"), std::string::npos);
  EXPECT_NE(reason(200, R"({"id_token":7})").find("status 200"), std::string::npos);
  EXPECT_NE(reason(200, R"({"id_token":"a","id_token":"b"})").find("twice"), std::string::npos);
  // What an error is called is shown to people; what else stands there is not.
  EXPECT_EQ(reason(400, R"({"error":"<script>"})").find("script"), std::string::npos);
}

}  // namespace
}  // namespace quorate::login
