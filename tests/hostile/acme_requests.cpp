// What a stranger may send to the ACME front end. It gets a problem document in the place of a
// code.

#include <gtest/gtest.h>

#include "crypto/base/printable.h"
#include "tests/hostile/table.h"
#include "tests/support/acme_front_end.h"

namespace quorate::hostile {
namespace {

using FrontEnd = testing::ScriptedFrontEnd;

const std::string good_order = R"({"identifiers":[{"type":"dns","value":"a.test"}]})";

void expect_problem(FrontEnd& site, const http::Request& request, const std::string& outcome,
                    const std::string& what) {
  const testing::Answered answer = site.send(request);
  EXPECT_EQ(answer.outcome(), outcome) << what;
  EXPECT_NE(answer.at("/detail"), "") << what;
  EXPECT_TRUE(is_printable(answer.at("/detail"))) << what;
  EXPECT_EQ(answer.header("Replay-Nonce").empty(), request.method != "POST") << what;
}

TEST(Hostile, ARequestToTheFrontEndThatIsNoProperJwsIsRefused) {
  FrontEnd site;
  const testing::AcmeCaller alice = site.account();
  const http::Request good = site.signed_request(alice, "/new-order", good_order);
  const std::string header = R"({"alg":"EdDSA","kid":")" + alice.kid + R"(","nonce":")" +
                             site.nonce() + R"(","url":"https://acme.test/new-order"})";
  const auto body = [](const std::string& text) {
    return FrontEnd::request("POST", "/new-order", text);
  };
  const auto changed = [&](std::string_view from, std::string_view to) {
    return body(testing::flattened(alice.subscriber.sign(replaced(header, from, to), good_order)));
  };
  http::Request untyped = good;
  untyped.headers.clear();
  ASSERT_EQ(site.send(good).outcome(), "201");
  const std::vector<std::tuple<std::string, http::Request, std::string>> rows = {
      {"sent twice", good, "400 badNonce"},
      {"no Content-Type", untyped, "415 malformed"},
      {"GET", FrontEnd::request("GET", "/new-order"), "405 malformed"},
      {"another path", FrontEnd::request("GET", "/new-order/"), "404 malformed"},
      {"another profile", FrontEnd::request("GET", "/p/x/directory"), "404 invalidProfile"},
      {"no certificate's id", FrontEnd::request("GET", "/renewal/."), "404 malformed"},
      {"no body", body(""), "400 malformed"},
      {"60,000 levels", body(std::string(60'000, '[')), "400 malformed"},
      {"more than 64 KiB", body(std::string(65'537, ' ')), "413 malformed"},
      {"another's signature",
       body(testing::flattened(site.stranger().subscriber.sign(header, good_order))),
       "400 malformed"},
      {"alg none", changed("EdDSA", "none"), "400 badSignatureAlgorithm"},
      {"another key's alg", changed("EdDSA", "RS256"), "400 malformed"},
      {"neither kid nor jwk", changed("\"kid\"", "\"kit\""), "400 malformed"},
      {"both", changed("\"kid\"", "\"jwk\":{},\"kid\""), "400 malformed"},
      {"no key", changed("\"kid\"", "\"jwk\":{},\"kit\""), "400 badPublicKey"},
      {"an unknown kid", changed("/acct/", "/acct/A"), "400 accountDoesNotExist"},
      {"no nonce", changed("\"nonce\"", "\"once\""), "400 badNonce"},
      {"no url", changed("\"url\"", "\"uri\""), "400 malformed"},
      {"another url", changed("new-order", "revoke"), "403 unauthorized"}};
  for (const auto& [what, request, outcome] : rows) expect_problem(site, request, outcome, what);
}

TEST(Hostile, APayloadThatTheFrontEndCantUseIsRefused) {
  FrontEnd site;
  const testing::AcmeCaller alice = site.account();
  const testing::Answered order = site.post(alice, "/new-order", good_order);
  const auto with = [](const std::string& member) {
    return "{" + member + "," + good_order.substr(1);
  };
  const std::vector<std::tuple<std::string, std::string, std::string>> rows = {
      {"/new-order", "", "400 malformed"},
      {"/new-order", "[]", "400 malformed"},
      {"/new-order", R"({"identifiers":[]})", "400 malformed"},
      {"/new-order", R"({"identifiers":[7]})", "400 malformed"},
      {"/new-order", replaced(good_order, "\"a.test\"", "7"), "400 malformed"},
      {"/new-order", replaced(good_order, "dns", "email"), "400 rejectedIdentifier"},
      {"/new-order", replaced(good_order, "a.test", "a b.test"), "400 rejectedIdentifier"},
      {"/new-order", replaced(good_order, "a.test", "\\u001b[2J"), "400 rejectedIdentifier"},
      {"/new-order", with(R"("profile":"x")"), "400 invalidProfile"},
      {"/new-order", with(R"("replaces":7)"), "400 malformed"},
      {"/new-order", with(R"("notBefore":"2027-01-15T09:00:00Z")"), "400 malformed"},
      {"/new-order", with(R"("notAfter":"soon")"), "400 malformed"},
      {"/new-order", with(R"("notAfter":"2027-01-15T08:09:58Z")"), "400 malformed"},
      {"/new-order", with(R"("notAfter":"2027-04-15T08:05:01Z")"), "400 malformed"},
      {"/new-account", "{}", "400 malformed"},
      {alice.kid, R"({"contact":"a"})", "400 invalidContact"},
      {alice.kid, R"({"contact":[")" + std::string(321, 'a') + "\"]}", "400 invalidContact"},
      {alice.kid, R"({"contact":["\u0001"]})", "400 invalidContact"},
      {"/key-change", "{}", "400 malformed"},
      {"/revoke", R"({"certificate":"MAA"})", "400 malformed"},
      {"/order/x", "", "404 malformed"},
      {order.header("Location"), R"({"a":1})", "400 malformed"},
      {order.at("/authorizations/0"), R"({"status":"valid"})", "400 malformed"},
      {FrontEnd::challenge_url(order, 1), "{}", "404 malformed"},
      {FrontEnd::challenge_url(order, 0, "http-02"), "{}", "404 malformed"}};
  for (const auto& [to, payload, outcome] : rows) {
    expect_problem(site, site.signed_request(alice, to, payload), outcome, to + " " + payload);
  }
}

}  // namespace
}  // namespace quorate::hostile
