// A gateway's door in a test: its policy, what it knows at this moment, and keys of all roots that
// may vouch, so that a sound attestation can be made with one thing wrong.
//
//   GatewayFixture fixture;
//   fixture.statement["aud"] = {"gw.example."};
//   EXPECT_EQ(fixture.decide().reason, Reason::audience);

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "proto/attestation/verify.h"
#include "proto/ledger/record.h"
#include "tests/support/person.h"
#include "tests/support/provider_key.h"

namespace quorate::testing {

// What a database does for a gateway. A copy of it is what is found after a restart.
class Memory final : public attestation::ReplayMemory {
 public:
  Result<Answer> remember(const std::string& jti, std::uint64_t until_s) override;
  // As a cleaner does from time to time: what expired before is not known any more.
  void forget_until(std::uint64_t time_s);

  bool is_broken = false;

 private:
  std::map<std::string, std::uint64_t> seen_;
  std::uint64_t forgotten_until_s_ = 0;
};

// The private side of every root of the policy.
class Roots {
 public:
  static const Roots& instance();  // RSA keys take their time, so there is one for a whole program

  const Person& person(std::string_view name) const;  // also eu, us, alpha, ...
  const ed25519::SigningKey& key(std::string_view name) const { return person(name).key; }
  const ProviderKey& provider() const { return provider_; }
  const ProviderKey& rsa() const { return rsa_; }
  const ProviderKey& ecdsa() const { return ecdsa_; }
  std::string fingerprint(std::string_view name) const;
  std::string jwks() const;

 private:
  Roots();

  std::map<std::string, Person, std::less<>> people_;
  ProviderKey provider_;
  ProviderKey rsa_;
  ProviderKey ecdsa_;
};

class GatewayFixture {
 public:
  static constexpr std::uint64_t now_s = 1'800'000'000;
  static constexpr const char* issuer = "https://login.example";

  GatewayFixture();
  // It refers to itself.
  GatewayFixture(const GatewayFixture&) = delete;
  GatewayFixture& operator=(const GatewayFixture&) = delete;

  // --- to be changed by a test, before it asks

  std::string roots;    // [[root]] sections
  std::string require;  // [require]
  nlohmann::json statement;
  std::vector<std::string> signers{"eu", "us"};
  nlohmann::json token_claims;   // what the provider says besides the nonce
  attestation::Context context;  // its list is made of `lists`, if it has none
  Memory memory;
  std::vector<statement::RevocationContents> lists;

  // --- the steps from there to a decision; a test may go on from any of them

  // With `req`: what the roots sign.
  Bytes payload() const;
  // As the root of this name vouches for it; names beyond the policy's are strangers.
  Bytes vouch(const std::string& name, ByteView payload) const;
  // Over any bytes, by a root of type ed25519.
  Bytes sign(std::string_view name, ByteView message) const;
  std::string token(const nlohmann::json& header, ByteView payload) const;
  // A node's verdict on a document, with its receipt.
  ledger::Verdict verdict(ByteView payload) const;
  Bytes signed_verdict(const ledger::Verdict& verdict, std::string_view node) const;
  attestation::Envelope envelope() const;
  attestation::Policy policy() const;

  attestation::Decision decide() { return decide(envelope()); }
  attestation::Decision decide(const attestation::Envelope& envelope) {
    return decide(attestation::write(envelope));
  }
  attestation::Decision decide(const std::string& text);

  // A [[root]] of the policy.
  static std::string root(const std::string& name, const std::string& type, const std::string& key,
                          const std::string& more = {});
};

}  // namespace quorate::testing
