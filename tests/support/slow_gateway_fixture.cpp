#include "tests/support/slow_gateway_fixture.h"

#include "crypto/base/hex.h"

namespace quorate::testing {

SlowGateway slow_gateway(SlowRule rule, std::size_t distinct_operators) {
  const GatewayFixture fixture;
  SlowGateway out;
  out.rule = std::move(rule);
  out.distinct_operators = distinct_operators;
  for (const char* name : quorum_names) {
    const auto key = Roots::instance().key(name).public_key().bytes();
    // Two of them are run by one operator.
    const std::string operator_name =
        std::string(name) == "eve" ? "ops-eu" : "ops-" + std::string(name);
    out.roots[name] = {std::string(text_of(key)), operator_name};
  }
  out.now_s = GatewayFixture::now_s;
  out.audience = fixture.statement.at("aud").at(0).get<std::string>();
  out.resource = fixture.statement.at("res").get<std::string>();
  out.action = fixture.statement.at("act").get<std::string>();
  out.possessed_ssh_key = fixture.statement.at("cnf").at("ssh").get<std::string>();
  out.challenges = {"challenge-1", "challenge-2"};
  for (const auto& [version, hash] :
       std::get<attestation::KnownBundles>(fixture.context.bundles).hashes) {
    if (version >= 6) out.bundles[version] = to_hex(hash);
  }
  out.list = fixture.lists.back().list;
  out.list_number = fixture.lists.back().number;
  out.list_issued_s = fixture.lists.back().issued;
  out.revoked = {"mallory"};
  return out;
}

void set_policy(GatewayFixture& fixture, const SlowGateway& gateway) {
  fixture.roots = gateway.policy();
  fixture.require.clear();
  fixture.lists.back().entries = {
      {statement::RevocationType::person, GatewayFixture::now_s + 9999, "mallory"}};
}

}  // namespace quorate::testing
