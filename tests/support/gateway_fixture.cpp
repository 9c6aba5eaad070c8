#include "tests/support/gateway_fixture.h"

#include <sstream>
#include <stdexcept>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "proto/ledger/receipt.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"
#include "tests/support/receipt.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::testing {
namespace {

using nlohmann::json;
using statement::RevocationContents;

std::string sha256_hex(std::string_view text) {
  ByteArray<32> hash;
  crypto_hash_sha256(hash.data(), bytes_of(text).data(), text.size());
  return to_hex(hash);
}

Bytes as_bytes(std::string_view text) { return Bytes(text.begin(), text.end()); }

// The base64 of a DER SubjectPublicKeyInfo is what stands between the lines of PEM.
std::string spki(const ProviderKey& key) {
  std::istringstream pem(key.pem());
  std::string out;
  for (std::string line; std::getline(pem, line);) {
    if (!line.starts_with('-')) out += line;
  }
  return out;
}

}  // namespace

Result<Memory::Answer> Memory::remember(const std::string& jti, std::uint64_t until_s) {
  if (is_broken) return fail(Code::io, "the disk is full");
  if (until_s <= forgotten_until_s_) return Answer::forgotten;
  return seen_.emplace(jti, until_s).second ? Answer::fresh : Answer::seen;
}

void Memory::forget_until(std::uint64_t time_s) {
  forgotten_until_s_ = time_s;
  std::erase_if(seen_, [&](const auto& one) { return one.second <= time_s; });
}

Roots::Roots()
    : provider_(ProviderKey::make(ProviderKey::Type::ed25519)),
      rsa_(ProviderKey::make(ProviderKey::Type::rsa_2048)),
      ecdsa_(ProviderKey::make(ProviderKey::Type::p256)) {
  SeededEntropy entropy(17);
  for (const char* name :
       {"alice", "alpha", "asia", "bravo", "carol", "eu", "eve", "oceania", "us"}) {
    people_.emplace(name, Person{ed25519::SigningKey::draw(entropy)});
  }
}

const Roots& Roots::instance() {
  static const Roots roots;
  return roots;
}

const Person& Roots::person(std::string_view name) const {
  const auto found = people_.find(name);
  QUORATE_INVARIANT(found != people_.end());
  return found->second;
}

std::string Roots::fingerprint(std::string_view name) const {
  return ssh::PublicKey::of(key(name).public_key()).fingerprint();
}

std::string Roots::jwks() const { return json{{"keys", {provider_.jwk("k1")}}}.dump(); }

std::string GatewayFixture::root(const std::string& name, const std::string& type,
                                 const std::string& key, const std::string& more) {
  return "[[root]]\nname = \"" + name + "\"\ntype = \"" + type + "\"\noperator = \"ops-" + name +
         "\"\n" + (key.empty() ? "" : "key = \"" + key + "\"\n") + more;
}

GatewayFixture::GatewayFixture() {
  const Roots& keys = Roots::instance();
  const auto hex = [&](std::string_view name) {
    return to_hex(keys.key(name).public_key().bytes());
  };
  roots = root("eu", "ed25519", hex("eu")) + root("us", "ed25519", hex("us")) +
          root("alpha", "node", hex("alpha")) +
          root("carol", "ssh", keys.person("carol").line("carol@desk")) +
          root("old-ca", "rsa", spki(keys.rsa())) + root("hsm", "ecdsa", spki(keys.ecdsa())) +
          root("corp-idp", "oidc", "",
               "issuer = \"" + std::string(issuer) +
                   "\"\naudience = \"quorate\"\njwks = \"corp.json\"\n");
  require =
      "[require]\nrule = \"2 of (alpha, carol, corp-idp, eu, hsm, old-ca, us)\"\n"
      "distinct_operators = 2\nsingle_use = true\n";

  const std::uint64_t issued = now_s - 10;
  statement = {{"v", 1},
               {"jti", "0123456789abcdef0123456789abcdef"},
               {"bundle", {{"version", 7}, {"sha256", sha256_hex("bundle 7")}}},
               {"sub", {{"id", "alice"}, {"idp", issuer}, {"idp_sub", "u-alice"}}},
               {"aud", {"gw.example"}},
               {"res", "https://wiki.example/reports"},
               {"act", "read"},
               {"cnf", {{"ssh", keys.fingerprint("alice")}}},
               {"nonce", "challenge-1"},
               {"iat", issued},
               {"nbf", issued - 60},
               {"exp", issued + 300},
               {"ev", json::array()},
               {"pol", {{"name", "wiki"}, {"sha256", sha256_hex("profile")}}},
               {"rev", {{"list", "revoked"}, {"number", 4}}}};
  token_claims = {{"iss", issuer},
                  {"aud", "quorate"},
                  {"sub", "u-alice"},
                  {"iat", issued},
                  {"exp", issued + 300}};

  lists = {RevocationContents{{}, now_s - 7200, "revoked", now_s + 3600, 3},
           RevocationContents{{}, now_s - 3600, "revoked", now_s + 86400, 4}};

  context.now_s = now_s;
  context.audience = "gw.example";
  context.resource = "https://wiki.example/reports";
  context.action = "read";
  context.possessed_keys = std::set<attestation::PossessedKey>{
      {statement::AccessPayload::Confirmation::ssh, keys.fingerprint("alice")}};
  attestation::KnownBundles bundles{6, {}, now_s + 86400};
  for (const std::uint64_t version : {5U, 6U, 7U}) {
    bundles.hashes[version] =
        from_hex_exactly<32>(sha256_hex("bundle " + std::to_string(version))).value();
  }
  context.bundles = bundles;
  context.challenges = attestation::Challenges{attestation::Challenges::Need::always,
                                               {"challenge-1", "challenge-2"}};
  context.replay = &memory;
}

Bytes GatewayFixture::payload() const { return statement::with_req(bytes_of(statement.dump())); }

Bytes GatewayFixture::sign(std::string_view name, ByteView message) const {
  const ed25519::Signature signature = Roots::instance().key(name).sign(message);
  return Bytes(signature.begin(), signature.end());
}

std::string GatewayFixture::token(const json& header, ByteView payload) const {
  json claims = token_claims;
  if (!claims.contains("nonce")) claims["nonce"] = attestation::token_nonce(payload);
  return Roots::instance().provider().token("EdDSA", header.dump(), claims.dump());
}

ledger::Verdict GatewayFixture::verdict(ByteView payload) const {
  ledger::Verdict verdict{};
  verdict.request_id = {1};
  verdict.root_id = {2};
  verdict.epoch = 1;
  verdict.kind = static_cast<std::uint8_t>(statement::Kind::access);
  verdict.decision = ledger::Decision::approve;
  verdict.document = encoding::document(statement::pae(statement::access_type, payload));
  verdict.profile = {3};
  verdict.not_after = now_s + 290;
  return verdict;
}

Bytes GatewayFixture::signed_verdict(const ledger::Verdict& verdict, std::string_view node) const {
  const ed25519::SigningKey& key = Roots::instance().key(node);
  const ledger::Record record{key.public_key().bytes(), now_s * 1000, verdict};
  return ledger::encode(with_receipt(ledger::sign_verdict(record, key), "demo/alpha", key));
}

Bytes GatewayFixture::vouch(const std::string& name, ByteView payload) const {
  const Roots& keys = Roots::instance();
  const Bytes message = statement::pae(statement::access_type, payload);
  const std::string text(text_of(message));
  if (name == "alpha" || name == "bravo") return signed_verdict(verdict(payload), name);
  if (name == "carol" || name == "alice") {
    return keys.person(name).sshsig("quorate-attest", message);
  }
  if (name == "corp-idp") {
    return as_bytes(token({{"alg", "EdDSA"}, {"kid", "k1"}, {"typ", "JWT"}}, payload));
  }
  if (name == "old-ca") return as_bytes(keys.rsa().sign("RS256", text));
  if (name == "hsm") return as_bytes(keys.ecdsa().sign("ES256", text));
  return sign(name, message);
}

attestation::Envelope GatewayFixture::envelope() const {
  attestation::Envelope out{std::string(statement::access_type), payload(), {}};
  for (const std::string& name : signers) {
    out.signatures.push_back({name, vouch(name, out.payload)});
  }
  return out;
}

attestation::Policy GatewayFixture::policy() const {
  const auto read = [](const std::string& path) -> Result<std::string> {
    if (path != "corp.json") return fail(Code::io, "there is no file " + path);
    return Roots::instance().jwks();
  };
  auto policy = attestation::Policy::load(roots + require, "access.toml", read);
  if (!policy) throw std::runtime_error(policy.error().message);
  return *std::move(policy);
}

attestation::Decision GatewayFixture::decide(const std::string& text) {
  const attestation::Policy loaded = policy();
  const auto tokens = attestation::ProviderKeys::of(loaded);
  const auto revocations = attestation::Revocations::of(lists);
  attestation::Context now = context;
  now.tokens = &*tokens;
  if (std::holds_alternative<attestation::Unknown>(now.revocations) && revocations) {
    now.revocations = &*revocations;
  }
  return attestation::verify(bytes_of(text), loaded, now);
}

}  // namespace quorate::testing
