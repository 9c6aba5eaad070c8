// Too early, too late, too old, or once more.

#include "crypto/base/hex.h"
#include "tests/proto/attestation/attacks.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using statement::RevocationEntry;
using statement::RevocationType;
using testing::GatewayFixture;

constexpr std::uint64_t now = GatewayFixture::now_s;
constexpr std::uint64_t skew = 60;

Call knowing(const std::function<void(GatewayFixture&)>& change) {
  return [=](GatewayFixture& fixture) {
    change(fixture);
    return fixture.decide();
  };
}

std::vector<Attack> clocks() {
  const auto times = [](std::uint64_t issued, std::uint64_t begin, std::uint64_t end) {
    return saying([=](json& s) {
      s["iat"] = issued;
      s["nbf"] = begin;
      s["exp"] = end;
    });
  };
  return {
      {"expired by the skew", Reason::expired, times(now - 200, now - 200, now - skew)},
      {"expired by one second more than the skew", Reason::expired,
       times(now - 200, now - 200, now - skew - 1)},
      {"expired last year", Reason::expired, times(1'770'000'000, 1'770'000'000, 1'770'000'300)},
      {"a beginning of one second more than the skew", Reason::not_yet,
       times(now, now + skew + 1, now + 300)},
      {"issued in the future", Reason::not_yet, times(now + skew + 1, now, now + 300)},
      {"a life of an hour and a second", Reason::life, times(now - 10, now - 10, now + 3591)},
      {"a life of a year", Reason::life, times(now - 10, now - 10, now + 31'536'000)},
      {"a life that ends before it begins", Reason::life, times(now, now, now)},
      {"an end before the beginning", Reason::life, times(now - 5, now + 30, now + 10)},
      {"a life of more than the policy allows", Reason::life,
       knowing([](GatewayFixture& fixture) { fixture.require += "max_life = \"4m\"\n"; })},
      {"a gateway that takes a day for a small difference", Reason::expired,
       [](GatewayFixture& fixture) {
         fixture.context.skew_s = 86400;
         fixture.statement["exp"] = now - max_skew_s;
         fixture.statement["iat"] = fixture.statement["nbf"] = now - 1000;
         return fixture.decide();
       }},
  };
}

std::vector<Attack> bundles() {
  const auto bundle = [](std::uint64_t version, const std::string& text) {
    return saying([=](json& s) {
      ByteArray<32> hash;
      crypto_hash_sha256(hash.data(), bytes_of(text).data(), text.size());
      s["bundle"] = {{"version", version}, {"sha256", to_hex(hash)}};
    });
  };
  return {
      {"a trust bundle below the gateway's minimum", Reason::bundle_old, bundle(5, "bundle 5")},
      {"no trust bundle", Reason::bundle_old, bundle(0, "")},
      {"a trust bundle that the gateway has never seen", Reason::bundle_old, bundle(8, "bundle 8")},
      {"another trust bundle of this version", Reason::bundle_old, bundle(7, "another 7")},
      {"a gateway without a trust bundle", Reason::bundle_old,
       knowing([](GatewayFixture& fixture) { fixture.context.bundles = Unknown{}; })},
      {"a gateway with an expired trust bundle", Reason::bundle_expired,
       knowing([](GatewayFixture& fixture) {
         std::get<KnownBundles>(fixture.context.bundles).expires_s = now;
       })},
  };
}

std::vector<Attack> lists() {
  const auto revoked = [](RevocationType type,
                          const std::function<std::string(GatewayFixture&)>& value) {
    return knowing([=](GatewayFixture& fixture) {
      fixture.lists[1].entries = {{type, now + 9999, value(fixture)}};
    });
  };
  const auto fingerprint = [](const char* name) {
    return
        [=](GatewayFixture& /*fixture*/) { return testing::Roots::instance().fingerprint(name); };
  };
  return {
      {"a gateway without a revocation list", Reason::revocation_stale,
       knowing([](GatewayFixture& fixture) { fixture.lists.clear(); })},
      {"a gateway whose revocation list is past its next update", Reason::revocation_stale,
       knowing([](GatewayFixture& fixture) { fixture.lists[1].next_update = now; })},
      {"one of two newest lists is past its next update", Reason::revocation_stale,
       knowing([](GatewayFixture& fixture) {
         fixture.lists.push_back(fixture.lists[1]);
         fixture.lists[2].next_update = now - 1;
       })},
      {"signers whose revocation list was superseded", Reason::revocation_stale,
       saying([](json& s) { s["rev"]["number"] = 3; })},
      {"signers without a revocation list", Reason::revocation_stale,
       saying([](json& s) { s["rev"]["number"] = 0; })},
      {"signers with a revocation list of another name", Reason::revocation_stale,
       saying([](json& s) { s["rev"]["list"] = "nobody"; })},
      {"a revoked person", Reason::revoked,
       revoked(RevocationType::person, [](GatewayFixture& /*fixture*/) { return "alice"; })},
      {"a revoked key", Reason::revoked, revoked(RevocationType::key, fingerprint("alice"))},
      {"a revoked statement", Reason::revoked,
       revoked(RevocationType::request,
               [](GatewayFixture& fixture) {
                 return json::parse(fixture.payload()).at("req").get<std::string>();
               })},
      {"a revoked person on one of two newest lists", Reason::revoked,
       knowing([](GatewayFixture& fixture) {
         fixture.lists.push_back(fixture.lists[1]);
         fixture.lists[1].entries = {{RevocationType::person, now + 9999, "alice"}};
       })},
      {"a root whose key is revoked", Reason::revoked,
       revoked(RevocationType::key, fingerprint("us"))},
      {"a person among the roots who is revoked", Reason::revoked,
       [=](GatewayFixture& fixture) {
         fixture.signers = {"eu", "carol"};
         fixture.lists[1].entries = {{RevocationType::person, now + 9999, "carol"}};
         return fixture.decide();
       }},
  };
}

std::vector<Attack> one_statement_again() {
  return {
      {"the same envelope twice", Reason::replay,
       [](GatewayFixture& fixture) {
         fixture.decide();
         return fixture.decide();
       }},
      {"the same statement with other signatures", Reason::replay,
       [](GatewayFixture& fixture) {
         fixture.decide();
         fixture.signers = {"carol", "alpha"};
         return fixture.decide();
       }},
      {"the same jti in another statement", Reason::replay,
       [](GatewayFixture& fixture) {
         fixture.decide();
         fixture.statement["nonce"] = "challenge-2";
         return fixture.decide();
       }},
      {"the same envelope after a restart", Reason::replay,
       [](GatewayFixture& fixture) {
         fixture.decide();
         testing::Memory restored = fixture.memory;
         fixture.context.replay = &restored;
         return fixture.decide();
       }},
      {"the same envelope after the clock was set back", Reason::replay,
       [](GatewayFixture& fixture) {
         fixture.decide();
         fixture.memory.forget_until(now + 1000);
         return fixture.decide();
       }},
      {"a memory that can't write", Reason::replay,
       knowing([](GatewayFixture& fixture) { fixture.memory.is_broken = true; })},
      {"a gateway without a memory", Reason::replay,
       knowing([](GatewayFixture& fixture) { fixture.context.replay = Unknown{}; })},
      {"a gateway with a memory that is null", Reason::replay, knowing([](GatewayFixture& fixture) {
         fixture.context.replay = static_cast<ReplayMemory*>(nullptr);
       })},
      {"a nonce that nobody gave out", Reason::replay,
       saying([](json& s) { s["nonce"] = "challenge-3"; })},
      {"a nonce that is empty", Reason::replay, saying([](json& s) { s["nonce"] = ""; })},
      {"no nonce", Reason::replay, saying([](json& s) { s.erase("nonce"); })},
      {"a gateway that gave out no nonce", Reason::replay,
       knowing([](GatewayFixture& fixture) { fixture.context.challenges = Unknown{}; })},
  };
}

}  // namespace

std::vector<Attack> attacks_on_time() {
  std::vector<Attack> all;
  for (const std::vector<Attack>& some : {clocks(), bundles(), lists(), one_statement_again()}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

}  // namespace quorate::attestation
