// A gateway's whole decision. Whatever is brought, it lets nobody in whom the slow gateway of
// sim/scenarios/gateway would not.
//
// An input is an envelope, or else
//
//   u8 who signs ‖ u8 under which rule, and whether `req` is put in ‖ payload
//
// since no fuzzer finds a signature: the roots vouch here for any bytes at all, so that it gets to
// see what comes after them.

#include <array>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "proto/encoding/labelled.h"
#include "proto/statement/access_payload.h"
#include "tests/fuzz/promise.h"
#include "tests/support/slow_gateway_fixture.h"

namespace quorate::fuzz {
namespace {

using nlohmann::json;
using testing::SlowGateway;

// What tests/fuzz/seeds can name without knowing the keys of Roots.
const std::string held_key = "SHA256:" + std::string(43, 'A');

struct Case {
  SlowGateway slow;
  attestation::Policy policy;
};

Case made_of(testing::SlowRule rule, std::size_t operators) {
  testing::GatewayFixture fixture;
  SlowGateway slow = testing::slow_gateway(std::move(rule), operators);
  slow.possessed_ssh_key = held_key;
  testing::set_policy(fixture, slow);
  // Nobody else's word counts, for operators neither.
  const attestation::Policy policy = fixture.policy();
  std::erase_if(slow.roots, [&](const auto& root) { return policy.find(root.first) == nullptr; });
  return {std::move(slow), policy};
}

const std::vector<Case>& cases() {
  static const std::vector<Case> all = {
      made_of({"", 2, {{"eu"}, {"us"}, {"asia"}}}, 1),
      made_of({"", 2, {{"eu"}, {"eve"}, {"us"}}}, 2),  // eu and eve have one operator
      made_of({"", 2, {{"", 1, {{"eu"}, {"us"}}}, {"", 2, {{"asia"}, {"eve"}, {"oceania"}}}}}, 3),
      made_of({"eu"}, 1),
  };
  return all;
}

// Times, names and lists as in GatewayFixture, which stays for as long as the program runs.
const attestation::Context& context() {
  static const testing::GatewayFixture fixture;
  static const attestation::Revocations revocations = [] {
    auto lists = fixture.lists;
    lists.back().entries = {
        {statement::RevocationType::person, testing::GatewayFixture::now_s + 9999, "mallory"}};
    return attestation::Revocations::of(lists).value();
  }();
  static const attestation::Context made = [] {
    attestation::Context out = fixture.context;
    out.revocations = &revocations;
    out.possessed_keys = std::set<attestation::PossessedKey>{
        {statement::AccessPayload::Confirmation::ssh, held_key}};
    return out;
  }();
  return made;
}

std::string with_req(const std::string& payload) {
  json value = json::parse(payload, nullptr, false);
  if (!value.is_object()) return payload;
  value.erase("req");
  const auto replace = json::error_handler_t::replace;
  value["req"] = to_hex(encoding::hash("access", bytes_of(value.dump(-1, ' ', false, replace))));
  return value.dump(-1, ' ', false, replace);
}

std::string signed_envelope(std::uint8_t signers, const std::string& payload) {
  static const testing::GatewayFixture fixture;
  attestation::Envelope envelope{
      std::string(statement::access_type), Bytes(payload.begin(), payload.end()), {}};
  const Bytes message = statement::pae(statement::access_type, envelope.payload);
  for (const char* name : testing::quorum_names) {
    if ((signers & 1U) != 0) envelope.signatures.push_back({name, fixture.sign(name, message)});
    signers >>= 1U;
  }
  return attestation::write(envelope);
}

void check(const Case& one, const std::string& envelope) {
  const auto decision = attestation::verify(bytes_of(envelope), one.policy, context());
  QUORATE_INVARIANT(!attestation::to_json(decision).empty());
  if (!decision.is_allowed()) return;
  QUORATE_INVARIANT(decision.access.has_value());
  QUORATE_INVARIANT(one.slow.objection(envelope).empty());
}

}  // namespace

void attestation(ByteView input) {
  if (input.empty()) return;
  if (input.front() == '{') {
    const std::string envelope(text_of(input));
    for (const Case& one : cases()) check(one, envelope);
    const auto read = attestation::parse_envelope(input, attestation::access_form);
    if (!read) return refused(read.error(), {Code::malformed, Code::too_large});
    const std::string again = attestation::write(*read);
    const auto twice = attestation::parse_envelope(bytes_of(again), attestation::access_form);
    QUORATE_INVARIANT(twice.has_value() && *twice == *read);
    return;
  }
  if (input.size() < 2) return;
  std::string payload(text_of(input.subspan(2)));
  constexpr std::uint8_t as_it_is = 0x80;
  if ((input[1] & as_it_is) == 0) payload = with_req(payload);
  check(cases()[input[1] % cases().size()], signed_envelope(input[0], payload));
}

}  // namespace quorate::fuzz
