#include "proto/oidc/login_offer.h"

#include <gmock/gmock.h>

#include "crypto/base/base64url.h"

namespace quorate::login {
namespace {

details::Login corp() {
  return {"https://id.example", "quorate",      {"email"}, "ssh-users",   "login",
          "{oidc.email.local}", "{oidc.email}", 3600,      {"permit-pty"}};
}

details::Login elsewhere() {
  details::Login login = corp();
  login.issuer = "https://phishing.example";
  return login;
}

std::string token_with(const std::string& claims) {
  return to_base64url(bytes_of(R"({"alg":"ES256"})")) + "." + to_base64url(bytes_of(claims)) + "." +
         to_base64url(Bytes(64, 1));
}

TEST(LoginOffer, OneNodeSendsNobodyToItsOwnProvider) {
  const Offered hostile{"charlie", elsewhere(), 2};
  EXPECT_EQ(agreed_offer({hostile, {"alpha", corp(), 2}, {"bravo", corp(), 2}}, "").value(),
            corp());
  EXPECT_FALSE(agreed_offer({hostile, hostile}, ""));
  EXPECT_THAT(agreed_offer({hostile, {"alpha", corp(), 2}}, "").error().message,
              ::testing::HasSubstr("https://phishing.example at charlie"));
}

TEST(LoginOffer, NodesThatAreNoMembersHaveNoSay) {
  EXPECT_FALSE(agreed_offer({{"alpha", corp(), 2}, {"delta", corp(), 0}}, ""));
}

TEST(LoginOffer, AFewNodesWithARootOfTheirOwnDoNotOutvoteTheRest) {
  details::Login own = elsewhere();
  own.root = "ours";
  const std::vector<Offered> offers = {{"delta", own, 2},
                                       {"echo", own, 2},
                                       {"alpha", corp(), 3},
                                       {"bravo", corp(), 3},
                                       {"charlie", corp(), 3}};
  EXPECT_EQ(agreed_offer(offers, "").value(), corp());
}

TEST(LoginOffer, OfTwoProvidersThePersonChooses) {
  const std::vector<Offered> offers = {{"alpha", corp(), 2},
                                       {"alpha", elsewhere(), 2},
                                       {"bravo", corp(), 2},
                                       {"bravo", elsewhere(), 2}};
  EXPECT_THAT(agreed_offer(offers, "").error().message, ::testing::HasSubstr("--provider"));
  EXPECT_EQ(agreed_offer(offers, corp().issuer).value(), corp());
}

TEST(LoginOffer, AsksForWhatAThresholdAllows) {
  details::Login generous = corp();
  generous.validity_s = 999'999;
  generous.extensions.emplace_back("permit-port-forwarding");
  details::Login stingy = corp();
  stingy.validity_s = 1;
  stingy.extensions.clear();
  EXPECT_EQ(agreed_offer({{"alpha", generous, 2}, {"bravo", stingy, 2}, {"charlie", corp(), 2}}, "")
                .value(),
            corp());
}

TEST(LoginOffer, TheNamesComeFromTheToken) {
  const std::string dana =
      token_with(R"({"sub":"17","email":"dana@corp.example","email_verified":true})");
  EXPECT_EQ(names_for(corp(), dana, "").value(), (Names{"dana", "dana@corp.example"}));
  const std::string unverified = token_with(R"({"sub":"17","email":"dana@corp.example"})");
  EXPECT_THAT(names_for(corp(), unverified, "").error().message,
              ::testing::HasSubstr("email_verified"));
}

TEST(LoginOffer, OneNodeDoesNotChooseTheCallersName) {
  EXPECT_EQ(agreed_person({"mallory", "bob", "bob"}, 2), "bob");
  EXPECT_EQ(agreed_person({"mallory", "", ""}, 2), "");
  EXPECT_EQ(agreed_person({"mallory", "mallory", "bob", "bob"}, 2), "");
}

}  // namespace
}  // namespace quorate::login
