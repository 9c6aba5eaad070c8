#include "sim/scenarios/gateway/callers.h"

#include "crypto/base/hex.h"
#include "proto/attestation/envelope.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/dsse.h"
#include "sim/scenarios/gateway/gateway.h"
#include "sim/scenarios/gateway/tricks.h"

namespace quorate::sim {
namespace {

using nlohmann::json;

json sound_statement(const SlowGateway& gateway, Stream& stream, std::uint64_t now_s) {
  ByteArray<16> id{};
  for (std::uint8_t& byte : id) byte = static_cast<std::uint8_t>(stream.next());
  const std::uint64_t issued = now_s - stream.below(60);
  const auto& [version, hash] = *gateway.bundles.rbegin();
  return {{"v", 1},
          {"jti", to_hex(id)},
          {"bundle", {{"version", version}, {"sha256", hash}}},
          {"sub", {{"id", "alice"}}},
          {"aud", {gateway.audience}},
          {"res", gateway.resource},
          {"act", gateway.action},
          {"cnf", {{"ssh", gateway.held_ssh_key}}},
          {"nonce", *gateway.challenges.begin()},
          {"iat", issued},
          {"nbf", issued},
          {"exp", issued + 300},
          {"ev", json::array()},
          {"pol", {{"name", "wiki"}, {"sha256", std::string(64, '0')}}},
          {"rev", {{"list", gateway.list}, {"number", gateway.list_number}}}};
}

Bytes payload_of(const json& statement) { return statement::with_req(bytes_of(statement.dump())); }

}  // namespace

Callers::Callers(Seed seed, const SlowGateway& gateway)
    : gateway_(gateway), stream_(seed, "gateway/callers") {
  for (const auto& [name, root] : gateway.roots) keys_.emplace(name, Gateway::key_of(seed, name));
  keys_.emplace("stranger", Gateway::key_of(seed, "stranger"));
}

Call Callers::next(std::uint64_t now_s) {
  Draft draft{sound_statement(gateway_, stream_, now_s), std::string(statement::access_type), {}};
  for (const auto& [name, root] : gateway_.roots) draft.signatures.push_back({name, name});
  const Trick& trick = tricks()[stream_.below(tricks().size())];
  trick.play(draft, {gateway_, stream_, now_s});
  if (draft.is_replay && !last_.empty()) return {trick.name, last_};

  attestation::Envelope envelope{draft.type, payload_of(draft.statement), {}};
  const Bytes message = statement::pae(
      draft.signed_type.value_or(draft.type),
      draft.signed_statement ? payload_of(*draft.signed_statement) : envelope.payload);
  for (const Draft::Signature& one : draft.signatures) {
    const ed25519::Signature signature = keys_.at(one.by).sign(message);
    envelope.signatures.push_back({one.keyid, Bytes(signature.begin(), signature.end())});
  }
  last_ = attestation::write(envelope);
  if (draft.shows_strangers_key) {
    const std::string key = to_hex(keys_.at("stranger").public_key().bytes());
    last_.insert(1, R"("key":")" + key + R"(",)");
  }
  return {trick.name, last_};
}

}  // namespace quorate::sim
