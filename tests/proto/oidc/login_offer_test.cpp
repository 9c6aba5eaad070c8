#include "proto/oidc/login_offer.h"

#include <gmock/gmock.h>

#include "crypto/base/base64url.h"

namespace quorate::oidc {
namespace {

wire::Login corp_login() {
  return {"https://id.example", "quorate",      {"email"}, "ssh-users",   "login",
          "{oidc.email.local}", "{oidc.email}", 3600,      {"permit-pty"}};
}

wire::Login elsewhere() {
  wire::Login login = corp_login();
  login.issuer = "https://phishing.example";
  return login;
}

std::string token_with(const std::string& claims) {
  return to_base64url(bytes_of(R"({"alg":"ES256"})")) + "." + to_base64url(bytes_of(claims)) + "." +
         to_base64url(Bytes(64, 1));
}

TEST(LoginOffer, OneNodeSendsNobodyToItsOwnProvider) {
  const Offered hostile{"charlie", elsewhere(), 2};
  EXPECT_EQ(
      agreed_offer({hostile, {"alpha", corp_login(), 2}, {"bravo", corp_login(), 2}}, "").value(),
      corp_login());
  EXPECT_FALSE(agreed_offer({hostile, hostile}, ""));
  EXPECT_THAT(agreed_offer({hostile, {"alpha", corp_login(), 2}}, "").error().message,
              ::testing::HasSubstr("https://phishing.example at charlie"));
}

TEST(LoginOffer, NodesThatAreNoMembersHaveNoSay) {
  EXPECT_FALSE(agreed_offer({{"alpha", corp_login(), 2}, {"delta", corp_login(), 0}}, ""));
}

TEST(LoginOffer, AFewNodesWithARootOfTheirOwnDoNotOutvoteTheRest) {
  wire::Login own = elsewhere();
  own.root = "ours";
  const std::vector<Offered> offers = {{"delta", own, 2},
                                       {"echo", own, 2},
                                       {"alpha", corp_login(), 3},
                                       {"bravo", corp_login(), 3},
                                       {"charlie", corp_login(), 3}};
  EXPECT_EQ(agreed_offer(offers, "").value(), corp_login());
}

TEST(LoginOffer, OfTwoProvidersThePersonChooses) {
  const std::vector<Offered> offers = {{"alpha", corp_login(), 2},
                                       {"alpha", elsewhere(), 2},
                                       {"bravo", corp_login(), 2},
                                       {"bravo", elsewhere(), 2}};
  EXPECT_THAT(agreed_offer(offers, "").error().message, ::testing::HasSubstr("--provider"));
  EXPECT_EQ(agreed_offer(offers, corp_login().issuer).value(), corp_login());
}

TEST(LoginOffer, AsksForWhatAThresholdAllows) {
  wire::Login generous = corp_login();
  generous.validity_s = 999'999;
  generous.extensions.emplace_back("permit-port-forwarding");
  wire::Login stingy = corp_login();
  stingy.validity_s = 1;
  stingy.extensions.clear();
  EXPECT_EQ(
      agreed_offer({{"alpha", generous, 2}, {"bravo", stingy, 2}, {"charlie", corp_login(), 2}}, "")
          .value(),
      corp_login());
}

TEST(LoginOffer, TheNamesComeFromTheToken) {
  const std::string dana =
      token_with(R"({"sub":"17","email":"dana@corp.example","email_verified":true})");
  EXPECT_EQ(names_for(corp_login(), dana, "").value(), (Names{"dana", "dana@corp.example"}));
  const std::string unverified = token_with(R"({"sub":"17","email":"dana@corp.example"})");
  EXPECT_THAT(names_for(corp_login(), unverified, "").error().message,
              ::testing::HasSubstr("email_verified"));
}

TEST(LoginOffer, OneNodeDoesNotChooseTheCallersName) {
  EXPECT_EQ(agreed_person({"mallory", "bob", "bob"}, 2), "bob");
  EXPECT_EQ(agreed_person({"mallory", "", ""}, 2), "");
  EXPECT_EQ(agreed_person({"mallory", "mallory", "bob", "bob"}, 2), "");
}

}  // namespace
}  // namespace quorate::oidc
