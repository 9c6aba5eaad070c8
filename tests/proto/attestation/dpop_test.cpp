#include "proto/attestation/dpop.h"

#include <gtest/gtest.h>

#include "proto/attestation/key_binding.h"
#include "tests/support/provider_key.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using testing::ProviderKey;

constexpr std::uint64_t proved_at = 1'800'000'000;

const ProviderKey& holder() {
  static const ProviderKey key = ProviderKey::make(ProviderKey::Type::p256);
  return key;
}

json header() { return {{"typ", "dpop+jwt"}, {"alg", "ES256"}, {"jwk", holder().jwk("")}}; }
json claims() {
  return {{"jti", "e1j3V_bKic8-LAEB"},
          {"htm", "GET"},
          {"htu", "https://gw.example/reports"},
          {"iat", proved_at}};
}
std::string proof(const json& head, const json& body) {
  return holder().token("ES256", head.dump(), body.dump());
}
DpopRequest request() { return {"GET", "https://gw.example/reports?page=2", proved_at}; }

// RFC 7638, section 3.1.
TEST(JwkThumbprint, IsThatOfTheRfc) {
  const json jwk = {
      {"kty", "RSA"},
      {"n",
       "0vx7agoebGcQSuuPiLJXZptN9nndrQmbXEps2aiAFbWhM78LhWx4cbbfAAtVT86zwu1RK7aPFFxuhDR1L6tSoc_"
       "BJECPebWKRXjBZCiFV4n3oknjhMstn64tZ_2W-5JsGY4Hc5n9yBXArwl93lqt7_RN5w6Cf0h4QyQ5v-"
       "65YGjQR0_FDW2QvzqY368QQMicAtaSqzs8KJZgnYb9c7d0zgdAZHzu6qMQvRL5hajrn1n91CbOpbISD08qNLyrd"
       "kt-bFTWhAI4vMQFh6WeZu0fM4lFd2NcRwr3XPksINHaQ-G_xBniIqbw0Ls1jF44-csFCur-"
       "kEgU8awapJzKnqDKgw"},
      {"e", "AQAB"},
      {"alg", "RS256"},
      {"kid", "2011-04-29"}};
  EXPECT_EQ(jwk_thumbprint(jwk).value(), "NzbLsXh8uDCcd-6MNwXF4W_7noWXFZAfHkxZsRGC9Xs");
}

// RFC 9449, section 4.1 and 4.2, and section 6.1 for the thumbprint.
TEST(Dpop, AcceptsTheProofOfTheRfc) {
  const std::string text =
      "eyJ0eXAiOiJkcG9wK2p3dCIsImFsZyI6IkVTMjU2IiwiandrIjp7Imt0eSI6IkVDIiwieCI6Imw4dEZyaHgtMzR0VjNo"
      "UklDUkRZOXpDa0RscEJoRjQyVVFVZldWQVdCRnMiLCJ5IjoiOVZFNGpmX09rX282NHpiVFRsY3VOSmFqSG10NnY5VERW"
      "clUwQ2R2R1JEQSIsImNydiI6IlAtMjU2In19."
      "eyJqdGkiOiItQndDM0VTYzZhY2MybFRjIiwiaHRtIjoiUE9TVCIsImh0"
      "dSI6Imh0dHBzOi8vc2VydmVyLmV4YW1wbGUuY29tL3Rva2VuIiwiaWF0IjoxNTYyMjYyNjE2fQ.2-"
      "GxA6T8lP4vfrg8v-"
      "FdWP0A0zdrj8igiMLvqRMUvwnQg4PtFLbdLXiOSsX0x7NVY-FNyJK70nfbV37xRZT3Lg";
  const auto read = verify_dpop(text, {"POST", "https://server.example.com/token", 1'562'262'616});
  ASSERT_TRUE(read.has_value()) << read.error().message;
  EXPECT_EQ(read->key.thumbprint, "0ZcOCORZNYy-DWpqq30jZyJGHTN0d2HglBV3uiguA4I");
}

TEST(Dpop, ProvesTheKeyOfItsHeader) {
  const auto read = verify_dpop(proof(header(), claims()), request());
  ASSERT_TRUE(read.has_value()) << read.error().message;
  EXPECT_EQ(read->key.kind, statement::AccessPayload::Confirmation::jkt);
  EXPECT_EQ(read->key.thumbprint, jwk_thumbprint(holder().jwk("any")).value());
  // Until then it must be remembered; after that it is refused for its age.
  DpopRequest later = request();
  later.now_s = read->until_s;
  EXPECT_EQ(verify_dpop(proof(header(), claims()), later).error().code, Code::expired);
  later.now_s -= 1;
  EXPECT_TRUE(verify_dpop(proof(header(), claims()), later).has_value());
}

TEST(Dpop, KnowsOneUrlInItsForms) {
  for (const char* url : {"HTTPS://GW.example/reports", "https://gw.example:443/reports",
                          "https://gw.example:/reports", "https://gw.example/%72eports",
                          "https://gw.example/old/../reports", "https://gw.example/./reports",
                          "https://gw.example/reports#top"}) {
    json body = claims();
    body["htu"] = url;
    EXPECT_TRUE(verify_dpop(proof(header(), body), request()).has_value()) << url;
  }
}

TEST(Dpop, KnowsAnEscapeInSmallLetters) {
  DpopRequest wants = request();
  wants.url = "https://gw.example/a%2Fb/%C3%BC/";
  json body = claims();
  body["htu"] = "https://gw.example/a%2fb/%c3%bc/";
  EXPECT_TRUE(verify_dpop(proof(header(), body), wants).has_value());
  for (const char* other : {"https://gw.example/a/b/%C3%BC/", "https://gw.example/a%2Fb/%C3%BC"}) {
    body["htu"] = other;
    EXPECT_EQ(verify_dpop(proof(header(), body), wants).error().code, Code::message_differs);
  }
}

// A number of JSON may have a fraction, as JavaScript's Date.now() / 1000 has.
TEST(Dpop, MayHaveATimeWithAFraction) {
  json body = claims();
  body["iat"] = static_cast<double>(proved_at) + 0.75;
  const auto read = verify_dpop(proof(header(), body), request());
  ASSERT_TRUE(read.has_value()) << read.error().message;
  EXPECT_EQ(read->until_s, proved_at + dpop_lifetime_s + 1);
}

TEST(Dpop, KnowsEd25519ByBothOfItsNames) {
  const ProviderKey key = ProviderKey::make(ProviderKey::Type::ed25519);
  for (const char* name : {"EdDSA", "Ed25519"}) {
    json head = header();
    head["alg"] = name;
    head["jwk"] = key.jwk("");
    head["jwk"]["alg"] = name;
    const auto read = verify_dpop(key.token("EdDSA", head.dump(), claims().dump()), request());
    EXPECT_TRUE(read.has_value()) << name << ": " << read.error().message;
  }
}

TEST(Dpop, HasAnIdThatNobodyElseCanUseUp) {
  const auto id = [](const std::string& jti, const ProviderKey& key) {
    json head = header();
    head["jwk"] = key.jwk("");
    json body = claims();
    body["jti"] = jti;
    return verify_dpop(key.token("ES256", head.dump(), body.dump()), request())->id;
  };
  EXPECT_EQ(id("a", holder()), id("a", holder()));
  EXPECT_NE(id("a", holder()), id("b", holder()));
  EXPECT_NE(id("a", holder()), id("a", ProviderKey::make(ProviderKey::Type::p256)));
}

struct WrongProof {
  std::string what;
  Code code;
  std::function<void(json& header, json& claims)> change;
};

TEST(Dpop, RefusesWhatIsMadeForAnythingElse) {
  const auto claim = [](const char* name, const json& value) {
    return [=](json& /*header*/, json& body) { body[name] = value; };
  };
  const auto member = [](const char* name, const json& value) {
    return [=](json& head, json& /*claims*/) { head[name] = value; };
  };
  const auto without = [](const char* name) {
    return [=](json& head, json& body) {
      head.erase(name);
      body.erase(name);
    };
  };
  const ProviderKey other = ProviderKey::make(ProviderKey::Type::p256);
  const std::vector<WrongProof> all = {
      {"another method", Code::message_differs, claim("htm", "POST")},
      {"the method in small letters", Code::message_differs, claim("htm", "get")},
      {"another path", Code::message_differs, claim("htu", "https://gw.example/report")},
      {"another host", Code::message_differs, claim("htu", "https://gw.example.evil/reports")},
      {"another scheme", Code::message_differs, claim("htu", "http://gw.example/reports")},
      {"another port", Code::message_differs, claim("htu", "https://gw.example:80/reports")},
      {"a user before the host", Code::message_differs,
       claim("htu", "https://gw.example@x/reports")},
      {"a path alone", Code::message_differs, claim("htu", "/reports")},
      {"a minute and a second ago", Code::expired, claim("iat", proved_at - 61)},
      {"a minute and a second to come", Code::not_yet, claim("iat", proved_at + 61)},
      {"a time that is a text", Code::malformed, claim("iat", "now")},
      {"a time before all times", Code::malformed, claim("iat", -1.5)},
      {"a time after all times", Code::malformed, claim("iat", 1e300)},
      {"no time", Code::malformed, without("iat")},
      {"no jti", Code::malformed, without("jti")},
      {"an empty jti", Code::malformed, claim("jti", "")},
      {"no method", Code::malformed, without("htm")},
      {"no URL", Code::malformed, without("htu")},
      {"no type", Code::malformed, without("typ")},
      {"an ID token", Code::malformed, member("typ", "JWT")},
      {"no algorithm", Code::malformed, member("alg", "none")},
      {"a secret's algorithm", Code::malformed, member("alg", "HS256")},
      {"another algorithm", Code::signature_invalid, member("alg", "RS256")},
      {"no key", Code::malformed, without("jwk")},
      {"a private key", Code::malformed, member("jwk", holder().private_jwk(""))},
      {"an RSA key of 8192 bits", Code::malformed,
       member("jwk", {{"kty", "RSA"}, {"e", "AQAB"}, {"n", std::string(1366, 'x')}})},
      {"somebody else's key", Code::signature_invalid, member("jwk", other.jwk(""))},
      {"a header that changes what it means", Code::malformed, member("crit", {"b64"})},
  };
  for (const WrongProof& wrong : all) {
    SCOPED_TRACE(wrong.what);
    json head = header();
    json body = claims();
    wrong.change(head, body);
    const auto read = verify_dpop(proof(head, body), request());
    ASSERT_FALSE(read.has_value());
    EXPECT_EQ(read.error().code, wrong.code) << read.error().message;
  }
}

TEST(Dpop, IsBoundToTheChallengeAndTheTokenWhereTheGatewayWantsIt) {
  DpopRequest wants = request();
  wants.nonce = "challenge-1";
  wants.access_token = "Kz~8mXK1EalYznwH-LC-1fBAo.4Ljp~zsPE_NeO.gxU";
  json body = claims();
  EXPECT_EQ(verify_dpop(proof(header(), body), wants).error().code, Code::message_differs);
  body["nonce"] = "challenge-1";
  EXPECT_EQ(verify_dpop(proof(header(), body), wants).error().code, Code::message_differs);
  body["ath"] = "fUHyO2r2Z3DZ53EsNrWBb0xWXoaNy59IiKCAqksmQEo";  // RFC 9449, section 7.1
  EXPECT_TRUE(verify_dpop(proof(header(), body), wants).has_value());
}

TEST(Dpop, RefusesEveryProofWithAChangedCharacter) {
  const std::string good = proof(header(), claims());
  for (std::size_t i = 0; i < good.size(); i += 3) {
    std::string changed = good;
    changed[i] = changed[i] == 'A' ? 'B' : 'A';
    EXPECT_FALSE(verify_dpop(changed, request()).has_value()) << i;
  }
  EXPECT_FALSE(verify_dpop("", request()).has_value());
  EXPECT_FALSE(verify_dpop(std::string(100'000, '.'), request()).has_value());
}

}  // namespace
}  // namespace quorate::attestation
