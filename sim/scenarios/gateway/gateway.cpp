#include "sim/scenarios/gateway/gateway.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/ed25519/foreign_key.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/statement/access_payload.h"
#include "sim/scenarios/gateway/tricks.h"
#include "sim/scenarios/oracle/decision.h"

namespace quorate::sim {
namespace {

using attestation::Challenges;
using attestation::PossessedKey;
using nlohmann::json;

constexpr std::uint64_t day_s = 86'400;
constexpr std::uint64_t long_enough_s = 400 * day_s;  // for every run

bool verifies_in_this_group(const std::string& key, const std::string& message,
                            const std::string& signature) {
  return ed25519::verifies_for(bytes_of(key), bytes_of(message), bytes_of(signature));
}

// Of these names, each once. The greater of two numbers: where one root is enough, there is little
// to be got wrong.
SlowRule draw_rule(Stream& stream, std::vector<std::string> names, int depth) {
  if (names.size() == 1) return {names.front()};
  SlowRule rule;
  while (!names.empty()) {
    const std::uint64_t size = depth == 0 ? 1 : stream.between(1, names.size());
    const auto begin = names.end() - static_cast<std::ptrdiff_t>(size);
    const std::vector<std::string> part(begin, names.end());
    rule.parts.push_back(draw_rule(stream, part, depth - 1));
    names.erase(begin, names.end());
  }
  const std::uint64_t one = stream.between(1, rule.parts.size());
  const std::uint64_t other = stream.between(1, rule.parts.size());
  rule.needed = std::max(one, other);
  return rule;
}

SlowGateway describe(Seed seed, std::uint64_t begin_s) {
  Stream stream(seed, "gateway/policy");
  SlowGateway out;
  out.verifies = verifies_in_this_group;
  std::vector<std::string> names = {"africa", "asia", "eu", "oceania", "us"};
  stream.shuffle(names);
  names.resize(stream.between(2, names.size()));
  std::set<std::string> operators;
  for (const std::string& name : names) {
    const std::string runs_it = "ops-" + std::to_string(stream.between(1, names.size()));
    operators.insert(runs_it);
    const auto key = Gateway::key_of(seed, name).public_key().bytes();
    out.roots[name] = {std::string(text_of(key)), runs_it};
  }
  out.rule = draw_rule(stream, names, 2);
  out.distinct_operators = stream.between(1, operators.size());
  out.is_single_use = stream.chance(one_in(2));
  out.audience = "gw.example";
  out.resource = "https://wiki.example/reports";
  out.action = "read";
  out.possessed_ssh_key = "SHA256:" + std::string(43, 'A');
  out.challenges = {"challenge-1", "challenge-2"};
  out.bundles = {{6, std::string(64, '6')}, {7, std::string(64, '7')}};
  out.list = "revoked";
  out.list_number = 4;
  out.list_issued_s = begin_s - 2 * day_s;
  const std::uint64_t neglected = begin_s + stream.between(0, day_s);
  out.list_ends_s = stream.chance(one_in(8)) ? neglected : begin_s + long_enough_s;
  out.revoked = {"mallory"};
  return out;
}

attestation::Policy policy_of(const SlowGateway& described) {
  const auto read = [](const std::string& /*path*/) -> Result<std::string> {
    return fail(Code::io, "there are no files here");
  };
  auto policy = attestation::Policy::load(described.policy(), "access.toml", read);
  QUORATE_INVARIANT(policy.has_value());
  return *std::move(policy);
}

std::vector<statement::RevocationContents> lists_of(const SlowGateway& described,
                                                    std::uint64_t begin_s) {
  std::vector<statement::RevocationEntry> entries;
  for (const std::string& person : described.revoked) {
    entries.push_back({statement::RevocationType::person, begin_s + long_enough_s, person});
  }
  return {
      {{}, begin_s - 9 * day_s, described.list, begin_s - 2 * day_s, described.list_number - 1},
      {entries, described.list_issued_s, described.list, described.list_ends_s,
       described.list_number},
  };
}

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
          {"cnf", {{"ssh", gateway.possessed_ssh_key}}},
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

ed25519::SigningKey Gateway::key_of(Seed seed, const std::string& name) {
  ByteArray<32> key = stream_key(seed, "gateway/key/" + name);
  return ed25519::SigningKey(SecretBytes<32>(key));
}

Gateway::Gateway(Seed seed, std::uint64_t begin_s)
    : described_(describe(seed, begin_s)),
      policy_(policy_of(described_)),
      lists_(lists_of(described_, begin_s)),
      revocations_(attestation::Revocations::of(lists_).value()) {
  context_.skew_s = described_.skew_s;
  context_.audience = described_.audience;
  context_.resource = described_.resource;
  context_.action = described_.action;
  context_.possessed_keys = std::set<PossessedKey>{
      {statement::AccessPayload::Confirmation::ssh, described_.possessed_ssh_key}};
  attestation::KnownBundles bundles{described_.bundles.begin()->first, {}, begin_s + long_enough_s};
  for (const auto& [version, hash] : described_.bundles) {
    bundles.hashes[version] = from_hex_exactly<32>(hash).value();
  }
  context_.bundles = bundles;
  context_.revocations = &revocations_;
  context_.challenges = Challenges{Challenges::Need::always,
                                   {described_.challenges.begin(), described_.challenges.end()}};
  context_.replay = &memory_;
  context_.signature_cache = &signature_cache_;
}

attestation::Decision Gateway::decide(const std::string& envelope, std::uint64_t now_s,
                                      const Arrival& arrival) {
  attestation::Context context = context_;
  context.now_s = now_s;
  context.is_own_login = arrival.is_own_login;
  context.is_open_session = arrival.is_session;
  context.list_confirmed_s = arrival.list_confirmed_s;
  if (arrival.is_session) {
    context.challenges = attestation::NotRequired{};
    context.replay = attestation::NotRequired{};
  }
  return attestation::verify(bytes_of(envelope), policy_, context);
}

void Gateway::take_list(std::uint64_t now_s, const std::string& revoked) {
  statement::RevocationContents list = lists_.back();
  described_.earlier_lists_s[list.number] = list.issued;
  described_.list_number = ++list.number;
  described_.list_issued_s = list.issued = now_s;
  described_.revoked.insert(revoked);
  list.entries.push_back({statement::RevocationType::person, now_s + day_s, revoked});
  lists_.push_back(std::move(list));
  revocations_ = attestation::Revocations::of(lists_).value();
}

void Gateway::take_bundle() {
  auto& known = std::get<attestation::KnownBundles>(context_.bundles);
  const std::uint64_t version = described_.bundles.rbegin()->first + 1;
  described_.bundles.erase(described_.bundles.begin());
  described_.bundles[version] = to_hex(known.hashes[version]);
  ++known.minimum;
}

Callers::Callers(Seed seed, const SlowGateway& gateway)
    : gateway_(gateway), stream_(seed, "gateway/callers") {
  for (const auto& [name, root] : gateway.roots) keys_.emplace(name, Gateway::key_of(seed, name));
  keys_.emplace("stranger", Gateway::key_of(seed, "stranger"));
}

GatewayCall Callers::next(std::uint64_t now_s) {
  Draft draft{sound_statement(gateway_, stream_, now_s), std::string(statement::access_type), {}};
  for (const auto& [name, root] : gateway_.roots) draft.signatures.push_back({name, name});
  const Trick& trick = tricks()[stream_.below(tricks().size())];
  trick.play(draft, {gateway_, stream_, now_s});
  if (draft.is_replay && !last_.empty()) return {trick.name, last_};

  attestation::Envelope envelope{draft.type, payload_of(draft.statement), {}};
  const Bytes message = statement::pae(
      draft.signed_type.value_or(draft.type),
      draft.signed_statement ? payload_of(*draft.signed_statement) : envelope.payload);
  for (const Draft::Signature& drafted : draft.signatures) {
    const ed25519::Signature signature = keys_.at(drafted.by).sign(message);
    envelope.signatures.push_back({drafted.keyid, Bytes(signature.begin(), signature.end())});
  }
  last_ = attestation::write(envelope);
  if (draft.shows_unknown_key) {
    const std::string key = to_hex(keys_.at("stranger").public_key().bytes());
    last_.insert(1, R"("key":")" + key + R"(",)");
  }
  return {trick.name, last_};
}

GatewayCall Callers::log_in(std::uint64_t now_s) {
  json statement = sound_statement(gateway_, stream_, now_s);
  statement["v"] = 2;
  statement["res"] =
      json::array({"wiki/other", stream_.chance(one_in(8)) ? "shop" : gateway_.resource});
  statement["act"] = json::array({gateway_.action, "write"});
  statement["exp"] = statement["iat"].get<std::uint64_t>() + stream_.between(1, 12) * 3600;
  attestation::Envelope envelope{std::string(statement::access_type), payload_of(statement), {}};
  for (const auto& [name, root] : gateway_.roots) {
    const auto signature =
        keys_.at(name).sign(statement::pae(statement::access_type, envelope.payload));
    envelope.signatures.push_back({name, Bytes(signature.begin(), signature.end())});
  }
  return {"a browser's session", attestation::write(envelope)};
}

std::optional<std::string> play_working_day(Seed seed, std::uint64_t begin_s) {
  Stream stream(seed, "gateway/day");
  Gateway gateway(seed, begin_s);
  const GatewayCall call = Callers(seed, gateway.described()).log_in(begin_s);
  std::set<std::string> used;
  Arrival arrival{true};
  for (std::uint64_t now_s = begin_s; now_s < begin_s + day_s / 2;
       now_s += stream.between(1, 7200)) {
    if (stream.chance(one_in(2))) arrival.list_confirmed_s = now_s - stream.below(600);
    if (arrival.is_session && stream.chance(one_in(3))) gateway.take_bundle();
    if (arrival.is_session && stream.chance(one_in(3)))
      gateway.take_list(now_s, stream.chance(one_in(8)) ? "alice" : "bob");
    SlowGateway second = gateway.described();
    second.now_s = now_s;
    second.used = used;
    second.arrival = stream.chance(one_in(5)) ? Arrival{false, false, now_s} : arrival;
    const attestation::Decision decision = gateway.decide(call.envelope, now_s, second.arrival);
    if (auto problem = find_wrong_decision(second, call, decision)) return problem;
    used = second.used;
    arrival.is_session =
        arrival.is_session || (decision.is_allowed() && second.arrival.is_own_login);
  }
  return std::nullopt;
}

}  // namespace quorate::sim
