// Signed trust bundles and revocation lists, for tests of those who follow them.

#pragma once

#include <string>
#include <vector>

#include "crypto/base/hex.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/trust_bundle.h"
#include "tests/support/gateway_fixture.h"
#include "tests/support/result.h"

namespace quorate::attestation {

using Names = std::vector<std::string>;

inline constexpr std::uint64_t today = testing::GatewayFixture::now_s;

inline Envelope signed_document(std::string_view type, const nlohmann::json& payload,
                                const Names& signers) {
  const std::string text = payload.dump();
  Envelope out{std::string(type), Bytes(text.begin(), text.end()), {}};
  const Bytes message = statement::pae(type, out.payload);
  for (const std::string& name : signers) {
    const ed25519::Signature sig = testing::Roots::instance().key(name).sign(message);
    out.signatures.push_back({name, Bytes(sig.begin(), sig.end())});
  }
  return out;
}

// Its roots are all of those that are named.
struct Bundle {
  std::uint64_t version = 1;
  std::string prev = std::string(64, '0');
  Names roots{"eu", "us"};
  std::string update = "eu and us";
  std::string revocation = "eu";  // whose list counts
  std::uint64_t issued = testing::GatewayFixture::now_s - 1000;
  std::uint64_t expires = testing::GatewayFixture::now_s + 1000;

  nlohmann::json payload() const {
    nlohmann::json list = nlohmann::json::array();
    for (const std::string& name : roots) {
      const auto key = testing::Roots::instance().key(name).public_key();
      list.push_back({{"name", name},
                      {"type", "ed25519"},
                      {"key", to_hex(key.bytes())},
                      {"operator", "ops-" + name}});
    }
    return {{"v", 1},
            {"version", version},
            {"issued", issued},
            {"expires", expires},
            {"prev", prev},
            {"roots", list},
            {"rules", {{"update", update}}},
            {"revocation", {{"list", "people"}, {"root", revocation}}}};
  }
  Envelope by(const Names& signers) const {
    return signed_document(statement::bundle_type, payload(), signers);
  }
  std::string hash() const { return to_hex(statement::bundle_hash(bytes_of(payload().dump()))); }
  // The next one, which may then be changed.
  Bundle next() const {
    Bundle out = *this;
    out.version += 1;
    out.prev = hash();
    return out;
  }
};

}  // namespace quorate::attestation
