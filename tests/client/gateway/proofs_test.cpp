// An attestation is worth nothing without the key that it names; and sessions, which are an
// attestation that was shown once.

#include "client/gateway/proofs.h"

#include <gmock/gmock.h>

#include "proto/attestation/key_binding.h"
#include "tests/client/gateway/site.h"

namespace quorate::gateway {
namespace {

using nlohmann::json;
using testing::ProviderKey;

class ProofsOfPossession : public Site {
 protected:
  void name_dpop_key() {
    person_.statement["cnf"] = {{"jkt", attestation::jwk_thumbprint(key_.jwk("")).value()}};
  }
  void name_ssh_key() {
    person_.statement["cnf"] = {{"ssh", testing::Roots::instance().fingerprint("alice")}};
  }
  std::string dpop(const std::string& method, const std::string& url) {
    const json header = {{"typ", "dpop+jwt"}, {"alg", "EdDSA"}, {"jwk", key_.jwk("")}};
    const json claims = {
        {"jti", std::to_string(++proofs_)}, {"htm", method}, {"htu", url}, {"iat", now}};
    return key_.token("EdDSA", header.dump(), claims.dump());
  }
  std::string dpop() { return dpop("GET", "https://wiki.example/reports"); }

  std::string challenge() {
    std::string text = call(post("/quorate/challenge", "")).body;
    text.pop_back();  // the line feed
    return text;
  }
  static void sign(http::Request& request, const std::string& challenge,
                   const std::string& audience = "gw.example") {
    const testing::Person& alice = testing::Roots::instance().person("alice");
    const std::string message = attestation::SshChallenge{audience, challenge}.message();
    request.headers["quorate-challenge"] = challenge;
    request.headers["quorate-signature"] =
        ssh::to_base64(alice.sshsig(attestation::possession_namespace, bytes_of(message)));
  }
  http::Request shown() {
    http::Request request = nginx_with_attestation();
    request.headers.erase("x-client-cert");
    return request;
  }
  static http::Request with_session(const std::string& secret) {
    http::Request request = nginx();
    request.headers.erase("x-client-cert");
    request.headers["quorate-session"] = secret;
    return request;
  }
  std::string secret_of(const http::Answer& answer) {
    EXPECT_EQ(answer.status, 200U) << answer.body << last_.record->decision.why;
    return answer.body.substr(0, answer.body.size() - 1);
  }

  const ProviderKey key_ = ProviderKey::make(ProviderKey::Type::ed25519);
  int proofs_ = 0;
};

TEST_F(ProofsOfPossession, AreDemanded) {
  name_dpop_key();
  EXPECT_EQ(reason(call(shown())), "possession");
  EXPECT_EQ(reason(call(nginx_with_attestation())), "possession");  // of another key
  name_ssh_key();
  EXPECT_EQ(reason(call(shown())), "possession");
  EXPECT_EQ(reason(call(nginx_with_attestation())), "possession");
}

TEST_F(ProofsOfPossession, GiveATokenThatCountsOnlyAtItsSite) {
  toml_ +=
      "[[route]]\nhost = 'shop.example'\npath = '/*'\nresource = "
      "'https://wiki.example/reports'\naction = 'read'\n"
      "[[site]]\nurl = 'https://Wiki.example:443/'\nbearer = true\n[[site]]\nurl = "
      "'https://shop.example'\nbearer = true\n";
  open();
  name_ssh_key();
  person_.statement["aud"] = nlohmann::json::array({"https://wiki.example"});
  const auto ask_for_token = [&](const char* host, const char* signed_site) {
    http::Request request = post("/quorate/token", envelope());
    request.headers["host"] = host;
    sign(request, challenge(), signed_site);
    return call(request);
  };
  EXPECT_EQ(reason(ask_for_token("shop.example", "https://shop.example")), "audience");
  EXPECT_EQ(reason(ask_for_token("wiki.example", "https://shop.example")), "possession");
  const std::string token =
      ask_for_token("wiki.example:443", "https://wiki.example").body.substr(0, 64);
  const auto show = [&](const char* host, const char* header, const std::string& value) {
    http::Request request = nginx();
    request.headers["x-forwarded-host"] = host;
    request.headers[header] = value;
    return reason(call(request));
  };
  EXPECT_EQ(show("wiki.example", "authorization", "bearer " + token), "allowed");
  EXPECT_EQ(show("wiki.example", "quorate-session", token), "allowed");
  for (const char* host : {"shop.example", "wiki.example:8443"}) {
    EXPECT_EQ(show(host, "authorization", "Bearer " + token), "401");
    EXPECT_EQ(show(host, "quorate-session", token), "401");
    EXPECT_EQ(show(host, "quorate-session", token + "https://wiki.example"), "401");
  }
  last_all_day();
  EXPECT_EQ(reason(ask_for_token("wiki.example", "https://wiki.example")), "life");
}

TEST(ForwardedCertificates, AreTheSameKeyWhenTheyComeAgain) {
  const std::string forwarded = testing::alices_certificate;
  Certificates certificates;
  for (int time = 0; time < 2; ++time) {
    EXPECT_EQ(certificates.key_of(forwarded).value().thumbprint, testing::alices_thumbprint);
    EXPECT_FALSE(certificates.key_of(forwarded + forwarded).has_value());
    EXPECT_FALSE(certificates.key_of(forwarded.substr(1)).has_value());
  }
}

// A client sends the authorities above its certificate, and maybe others that it has no key for.
TEST_F(ProofsOfPossession, ByTlsAreOfTheFirstCertificateThatTraefikNames) {
  const std::string other = "MIIB";
  const std::string chain = certificate + ("," + other);
  const auto with = [&](const std::string& header, const std::string& certificates) {
    http::Request request = shown();
    request.headers[header] = certificates;
    return reason(call(request));
  };
  // Another proxy may have put them behind what the client wrote there.
  EXPECT_EQ(with("x-client-cert", chain), "possession");
  const std::string of_traefik = "x-forwarded-tls-client-cert";
  toml_.replace(toml_.find("x-client-cert"), 13, of_traefik);
  open();
  EXPECT_EQ(with(of_traefik, chain), "allowed") << last_.record->decision.why;
  EXPECT_EQ(with(of_traefik, other + "," + certificate), "possession");
}

TEST_F(ProofsOfPossession, ByDpopAreForOneRequest) {
  name_dpop_key();
  const auto with = [&](const std::string& proof) {
    http::Request request = shown();
    request.headers["dpop"] = proof;
    return reason(call(request));
  };
  const std::string proof = dpop();
  EXPECT_EQ(with(proof), "allowed") << last_.record->decision.why;
  EXPECT_EQ(with(proof), "possession");
  EXPECT_EQ(with(dpop("POST", "https://wiki.example/reports")), "possession");
  EXPECT_EQ(with(dpop("GET", "https://wiki.example/")), "possession");
  EXPECT_EQ(with("no proof"), "possession");
  EXPECT_EQ(with(dpop()), "allowed");
  open();
  EXPECT_EQ(with(proof), "possession");
}

// Else anybody could have the disk written to, with keys that he makes himself.
TEST_F(ProofsOfPossession, ByDpopAreUsedUpOnlyWhereTheyLetSomebodyIn) {
  name_dpop_key();
  const std::string proof = dpop();
  const auto with_proof = [&] {
    http::Request request = shown();
    request.headers["dpop"] = proof;
    return reason(call(request));
  };
  person_.signers = {"eu"};
  EXPECT_EQ(with_proof(), "rule_unmet");
  person_.signers = {"eu", "us"};
  EXPECT_EQ(with_proof(), "allowed") << last_.record->decision.why;
  EXPECT_EQ(with_proof(), "possession");
}

TEST_F(ProofsOfPossession, BySshAnswerAChallengeOnce) {
  name_ssh_key();
  http::Request request = shown();
  sign(request, challenge());
  EXPECT_EQ(reason(call(request)), "allowed") << last_.record->decision.why;
  request.headers["quorate-attestation"] = base64url(envelope());
  EXPECT_EQ(reason(call(request)), "possession");
  sign(request, std::string(32, '0'));
  EXPECT_EQ(reason(call(request)), "possession");
  sign(request, challenge(), "other.example");  // who hands on our challenge
  EXPECT_EQ(reason(call(request)), "possession");
}

// Strangers may ask for as many as they like.
TEST_F(ProofsOfPossession, BySshAreNotPushedOutByWhoAsksForManyChallenges) {
  name_ssh_key();
  http::Request request = shown();
  sign(request, challenge());
  for (std::size_t i = 0; i < 70'000; ++i) {
    ASSERT_EQ(validator_->authorize({Endpoint::challenge}, *trust_state_, now).kind,
              Verdict::Kind::given);
  }
  EXPECT_EQ(reason(call(request)), "allowed") << last_.record->decision.why;
}

TEST_F(ProofsOfPossession, ExpireWithTheirChallenge) {
  name_ssh_key();
  http::Request request = shown();
  sign(request, challenge());
  EXPECT_EQ(reason(call(request, now + Challenges::ttl_s)), "possession");
}

TEST_F(ProofsOfPossession, TakeTheStatementsOwnNonceForAChallenge) {
  person_.statement["nonce"] = std::string(32, '0');
  EXPECT_EQ(reason(call(nginx_with_attestation())), "replay");
  const std::string nonce = challenge();
  person_.statement["nonce"] = nonce;
  http::Request request = nginx_with_attestation();
  request.headers["quorate-challenge"] = nonce;
  EXPECT_EQ(reason(call(request)), "allowed") << last_.record->decision.why;
}

TEST_F(ProofsOfPossession, BySshAreGivenOnceForASession) {
  name_ssh_key();
  http::Request opening = post("/quorate/attestation", envelope());
  sign(opening, challenge());
  const std::string secret = secret_of(call(opening));
  EXPECT_EQ(reason(call(with_session(secret))), "allowed") << last_.record->decision.why;
  EXPECT_EQ(reason(call(with_session(secret))), "allowed");
  open();
  EXPECT_EQ(reason(call(with_session(secret))), "allowed");
  EXPECT_EQ(call(with_session(secret + "0")).status, 401U);
  sign(opening, challenge());
  EXPECT_EQ(reason(call(opening)), "replay");
}

TEST_F(ProofsOfPossession, ByDpopAreGivenEachTimeInASession) {
  name_dpop_key();
  http::Request opening = post("/quorate/attestation", envelope());
  opening.headers["dpop"] = dpop("POST", "https://wiki.example/quorate/attestation");
  http::Request request = with_session(secret_of(call(opening)));
  EXPECT_EQ(reason(call(request)), "possession");
  request.headers["dpop"] = dpop();
  EXPECT_EQ(reason(call(request)), "allowed") << last_.record->decision.why;
  EXPECT_EQ(reason(call(request)), "possession");
}

TEST_F(ProofsOfPossession, EndWithTheAttestation) {
  name_ssh_key();
  http::Request opening = post("/quorate/attestation", envelope());
  sign(opening, challenge());
  const std::string secret = secret_of(call(opening));
  const std::uint64_t over = person_.statement["exp"].get<std::uint64_t>() + config_->skew_s;
  EXPECT_EQ(reason(call(with_session(secret), over - 1)), "allowed");
  EXPECT_EQ(reason(call(with_session(secret), over)), "expired");
  EXPECT_EQ(call(with_session(secret)).status, 401U) << "the clock goes back, and nothing else";
}

TEST_F(ProofsOfPossession, OfASessionAreWorthWhatThePolicyOfTodaySays) {
  name_ssh_key();
  http::Request opening = post("/quorate/attestation", envelope());
  sign(opening, challenge());
  const std::string secret = secret_of(call(opening));
  person_.require = "[require]\nrule = \"3 of (alpha, carol, corp-idp, eu, hsm, old-ca, us)\"\n";
  learn();
  EXPECT_EQ(reason(call(with_session(secret))), "rule_unmet");
}

}  // namespace
}  // namespace quorate::gateway
