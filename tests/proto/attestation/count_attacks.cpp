// Fewer roots than the rule demands, made to look like more.

#include "proto/statement/access_payload.h"
#include "tests/proto/attestation/attacks.h"

namespace quorate::attestation {
namespace {

using testing::GatewayFixture;

// The first signature once more, after a change that makes it look like another one.
Call again(const std::function<void(EnvelopeSignature&)>& change) {
  return [=](GatewayFixture& fixture) {
    fixture.signers = {"eu"};
    Envelope envelope = fixture.envelope();
    EnvelopeSignature second = envelope.signatures.front();
    change(second);
    envelope.signatures.push_back(second);
    return fixture.decide(envelope);
  };
}

Call under(const std::string& require, const Names& signers) {
  return [=](GatewayFixture& fixture) {
    fixture.require = "[require]\n" + require + "\n";
    fixture.signers = signers;
    return fixture.decide();
  };
}

// Every root of the door stands in the rule, and two of them must be there.
std::string and_one_of(const std::string& names, const std::string& others) {
  return "rule = \"1 of (" + names + ") and 1 of (" + others + ")\"";
}

std::vector<Attack> one_root_again() {
  return {
      {"nobody's signature", unmet, signed_by({})},
      {"one root", unmet, signed_by({"eu"})},
      {"one root twice", unmet, signed_by({"eu", "eu"})},
      {"one root sixteen times", unmet, signed_by(Names(16, "eu"))},
      {"one root's signature under another one's keyid", unmet,
       again([](EnvelopeSignature& second) { second.keyid = "us"; })},
      {"one root's signature under two unknown keyids", unmet,
       again([](EnvelopeSignature& second) { second.keyid = "us-2"; })},
      {"one root's signature without a keyid", unmet,
       again([](EnvelopeSignature& second) { second.keyid.clear(); })},
      {"one root's signature with S plus the group's order", unmet,
       again([](EnvelopeSignature& second) {
         // A verifier that does not compare S with the order takes that for a second signature.
         constexpr ByteArray<32> order = {0xed, 0xd3, 0xf5, 0x5c, 0x1a, 0x63, 0x12, 0x58,
                                          0xd6, 0x9c, 0xf7, 0xa2, 0xde, 0xf9, 0xde, 0x14,
                                          0,    0,    0,    0,    0,    0,    0,    0,
                                          0,    0,    0,    0,    0,    0,    0,    0x10};
         unsigned carry = 0;
         for (std::size_t i = 0; i < order.size(); ++i) {
           carry += second.sig[32 + i] + order[i];
           second.sig[32 + i] = static_cast<std::uint8_t>(carry);
           carry >>= 8;
         }
       })},
      {"one provider with two tokens", unmet, signed_by({"corp-idp", "corp-idp"})},
      {"one node with two verdicts", unmet,
       [](GatewayFixture& fixture) {
         Envelope envelope = fixture.envelope();
         ledger::Verdict verdict = fixture.verdict(envelope.payload);
         envelope.signatures[0].sig = fixture.signed_verdict(verdict, "alpha");
         verdict.request_id = {9};
         envelope.signatures[1].sig = fixture.signed_verdict(verdict, "alpha");
         return fixture.decide(envelope);
       }},
  };
}

std::vector<Attack> strangers() {
  return {
      {"two strangers", unmet, signed_by({"eve", "eve"})},
      {"one root and a stranger", unmet, signed_by({"eu", "eve"})},
      {"one root and a node of no policy", unmet, signed_by({"eu", "bravo"})},
      {"one root and a person of no policy", unmet, signed_by({"eu", "alice"})},
      {"a stranger who calls himself us", unmet,
       [](GatewayFixture& fixture) {
         Envelope envelope = fixture.envelope();
         envelope.signatures[1].sig = fixture.vouch("eve", envelope.payload);
         return fixture.decide(envelope);
       }},
      {"a stranger's key inside the envelope", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "eve"};
         auto envelope = nlohmann::json::parse(write(fixture.envelope()));
         const auto key = ssh::PublicKey::of(testing::Roots::instance().key("eve").public_key());
         envelope["signatures"][1]["key"] = key.line("us");
         envelope["signatures"][1]["keyid"] = key.fingerprint();
         envelope["keys"] = {{"us", key.line("us")}};
         return fixture.decide(envelope.dump());
       }},
      {"a stranger's key as the whole keyid", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "eve"};
         Envelope envelope = fixture.envelope();
         const auto key = ssh::PublicKey::of(testing::Roots::instance().key("eve").public_key());
         envelope.signatures[1].keyid = key.line("us");
         return fixture.decide(envelope);
       }},
  };
}

std::vector<Attack> rules() {
  const std::string all = "(alpha, carol, corp-idp, eu, hsm, old-ca, us)";
  return {
      {"2 of 3", unmet, under("rule = \"3 of " + all + "\"", {"eu", "us"})},
      {"2 of 7 where all are asked for", unmet, under("rule = \"7 of " + all + "\"", {"eu", "us"})},
      {"both of one group, none of the other", unmet,
       under(and_one_of("eu, us", "alpha, carol, corp-idp, hsm, old-ca"), {"eu", "us"})},
      {"the other group alone", unmet,
       under(and_one_of("eu, us", "alpha, carol, corp-idp, hsm, old-ca"), {"carol", "hsm"})},
      {"the groups that were not asked for", unmet,
       under("rule = \"2 of (eu and us, alpha and carol, corp-idp and hsm and old-ca)\"",
             {"eu", "us", "alpha", "corp-idp"})},
      {"one operator with two roots", unmet,
       [](GatewayFixture& fixture) {
         const std::string operator_of_us = "operator = \"ops-us\"";
         fixture.roots.replace(fixture.roots.find(operator_of_us), operator_of_us.size(),
                               "operator = \"ops-eu\"");
         return fixture.decide();
       }},
      {"two operators where three are demanded", unmet,
       under("rule = \"2 of " + all + "\"\ndistinct_operators = 3", {"eu", "us"})},
  };
}

std::vector<Attack> own_word() {
  return {
      {"approval by the subject", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "carol"};
         fixture.statement["sub"]["id"] = "carol";
         return fixture.decide();
       }},
      {"approval by the subject under another root's name", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "carol"};
         const std::string name = "name = \"carol\"";
         fixture.roots.replace(fixture.roots.find(name), name.size(),
                               name + "\nperson = \"alice\"");
         return fixture.decide();
       }},
      {"approval with the key that shall be let in", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "carol"};
         const std::string carol = testing::Roots::instance().fingerprint("carol");
         fixture.statement["cnf"] = {{"ssh", carol}};
         fixture.context.possessed_keys =
             std::set<PossessedKey>{{statement::AccessPayload::Confirmation::ssh, carol}};
         return fixture.decide();
       }},
      {"a token of another person", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "corp-idp"};
         fixture.token_claims["sub"] = "u-mallory";
         return fixture.decide();
       }},
      {"a token where the statement names no subject of the provider", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "corp-idp"};
         fixture.statement["sub"] = {{"id", "alice"}};
         return fixture.decide();
       }},
      {"a token where the statement names another provider's subject", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "corp-idp"};
         fixture.statement["sub"]["idp"] = "https://login.example.";
         return fixture.decide();
       }},
  };
}

}  // namespace

std::vector<Attack> attacks_on_the_count() {
  std::vector<Attack> all;
  for (const std::vector<Attack>& some : {one_root_again(), strangers(), rules(), own_word()}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

}  // namespace quorate::attestation
