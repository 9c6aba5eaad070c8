// A gateway before a wiki, without a socket: its configuration, its memory, and people whose
// attestations testing::GatewayFixture makes.

#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "client/gateway/answer.h"
#include "client/gateway/authorizer.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/ssh/armour.h"
#include "tests/client/gateway/alices_certificate.h"
#include "tests/support/gateway_fixture.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace quorate::gateway {

class Site : public ::testing::Test {
 protected:
  static constexpr std::uint64_t now = testing::GatewayFixture::now_s;
  static constexpr const char* certificate = testing::alices_certificate;
  static constexpr const char* thumbprint = testing::alices_thumbprint;
  static constexpr const char* jti = "0123456789abcdef0123456789abcde";  // and one digit

  Site() {
    person_.statement.erase("nonce");
    person_.statement["cnf"] = {{"x5t#S256", thumbprint}};
  }

  void SetUp() override { open(); }

  // With what the test has changed.
  void open() {
    validator_.reset();
    memory_.reset();
    auto config = parse(toml_, "gateway.toml");
    ASSERT_TRUE(config) << config.error().message;
    config_ = std::make_unique<Config>(*std::move(config));
    auto memory = Memory::open(folder_ / "gateway.db");
    ASSERT_TRUE(memory) << memory.error().message;
    memory_ = *std::move(memory);
    validator_ = std::make_unique<Authorizer>(*config_, *memory_, entropy_);
    learn();
  }
  void learn() {
    const PolicySource policy{person_.roots + person_.require, "policy.toml",
                              [](const std::string&) -> Result<std::string> {
                                return testing::Roots::instance().jwks();
                              }};
    auto trust_state = TrustState::of(*config_, policy, trust_ ? &*trust_ : nullptr, confirmation_);
    ASSERT_TRUE(trust_state) << trust_state.error().message;
    trust_state_ = *std::move(trust_state);
  }

  http::Answer call(const http::Request& request, std::uint64_t now_s = now) {
    const auto endpoint = endpoint_at(request.path);
    if (!endpoint) return {404};
    auto question = read_question(request, *endpoint, *config_);
    if (!question) return answer_of(question.error(), *endpoint);
    question->visitor = visitor_;
    EXPECT_TRUE(memory_->begin(now_s));
    const Verdict verdict = validator_->authorize(*question, *trust_state_, now_s);
    EXPECT_TRUE(memory_->commit());
    last_ = verdict;
    return answer_of(*question, verdict, "");
  }

  // The person's statement becomes one of twelve hours, which the policy allows its own login.
  void last_all_day() {
    person_.require += "login_life = \"12h\"\n";
    learn();
    nlohmann::json& asked = person_.statement;
    asked["v"] = 2;
    asked["res"] = nlohmann::json::array({asked["res"]});
    asked["act"] = nlohmann::json::array({asked["act"], "write"});
    asked["exp"] = asked["iat"].get<std::uint64_t>() + statement::max_login_s;
  }

  // A sound attestation, another one each time.
  std::string envelope() {
    person_.statement["jti"] = jti + std::string(1, "0123456789abcdef"[count_++ % 16]);
    return attestation::write(person_.envelope());
  }
  static std::string base64url(const std::string& text) { return testing::base64url(text); }

  // What nginx asks, when the person behind it reads the wiki's reports.
  static http::Request nginx() {
    http::Request request;
    request.method = "GET";
    request.path = request.target = "/v1/nginx";
    request.peer = "127.0.0.1";
    request.headers = {{"host", "gateway"},
                       {"x-original-method", "GET"},
                       {"x-original-uri", "/reports?page=2"},
                       {"x-forwarded-proto", "https"},
                       {"x-forwarded-host", "wiki.example"},
                       {"x-client-cert", certificate}};
    return request;
  }
  http::Request nginx_with_attestation() {
    http::Request request = nginx();
    request.headers["quorate-attestation"] = base64url(envelope());
    return request;
  }
  static http::Request post(const std::string& path, const std::string& body) {
    http::Request request;
    request.method = "POST";
    request.path = request.target = path;
    request.peer = "127.0.0.1";
    request.headers = {{"host", "wiki.example"}, {"x-forwarded-proto", "https"}};
    request.body = body;
    return request;
  }
  static std::string reason(const http::Answer& answer) {
    for (const auto& [name, value] : answer.headers) {
      if (name == "Quorate-Reason") return value;
    }
    return answer.status == 200 ? "allowed" : std::to_string(answer.status);
  }

  std::string toml_ =
      "name = \"gw.example\"\nlisten = \"127.0.0.1:8180\"\npolicy = \"policy.toml\"\n"
      "memory = \"gateway.db\"\ncertificate_header = \"x-client-cert\"\n"
      "not_demanded = [\"bundle\", \"revocation\"]\n"
      "[[route]]\nhost = \"wiki.example\"\npath = \"/reports\"\nmethods = [\"GET\"]\n"
      "resource = \"https://wiki.example/reports\"\naction = \"read\"\n"
      "[[route]]\nhost = \"wiki.example\"\npath = \"/reports\"\nmethods = [\"POST\"]\n"
      "resource = \"https://wiki.example/reports\"\naction = \"write\"\n";
  testing::GatewayFixture person_;
  testing::TemporaryFolder folder_;
  testing::SeededEntropy entropy_{7};
  std::unique_ptr<Config> config_;
  std::unique_ptr<Memory> memory_;
  std::unique_ptr<Authorizer> validator_;
  std::optional<TrustTracker> trust_;
  std::shared_ptr<const TrustState> trust_state_;
  Verdict last_;
  Confirmation confirmation_;
  std::optional<Visitor> visitor_;  // of all requests

 private:
  std::size_t count_ = 0;
};

}  // namespace quorate::gateway
