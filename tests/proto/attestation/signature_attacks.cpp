// One root is sound, and the second signature is something else than its root's over these bytes.

#include <algorithm>

#include "crypto/base/hex.h"
#include "proto/ledger/receipt.h"
#include "proto/oidc/id_token.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"
#include "tests/proto/attestation/attacks.h"
#include "tests/support/dealer.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using testing::GatewayFixture;
using testing::Roots;

// `eu` vouches, and this stands where the root of that name would.
Call instead_of(const std::string& name,
                const std::function<Bytes(const GatewayFixture&, const Bytes& payload)>& make) {
  return [=](GatewayFixture& fixture) {
    fixture.signers = {"eu"};
    Envelope envelope = fixture.envelope();
    envelope.signatures.push_back({name, make(fixture, envelope.payload)});
    return fixture.decide(envelope);
  };
}

Bytes as_bytes(std::string_view text) { return Bytes(text.begin(), text.end()); }

Bytes pae(ByteView payload) { return statement::pae(statement::access_type, payload); }

std::vector<Attack> of_quorums() {
  const auto over = [](const std::function<Bytes(const Bytes& payload)>& message) {
    return instead_of("us", [=](const GatewayFixture& fixture, const Bytes& payload) {
      return fixture.sign("us", message(payload));
    });
  };
  return {
      {"a signature over the bare payload", unmet, over([](const Bytes& p) { return p; })},
      {"a signature over the payload's base64", unmet,
       over([](const Bytes& p) { return as_bytes(ssh::to_base64(p)); })},
      {"a signature over PAE of another type", unmet,
       over([](const Bytes& p) { return statement::pae(statement::bundle_type, p); })},
      {"a signature over the document's hash", unmet, over([](const Bytes& p) {
         const auto hash = encoding::document(pae(p));
         return Bytes(hash.begin(), hash.end());
       })},
      {"a signature over the payload without req", unmet,
       instead_of("us",
                  [](const GatewayFixture& fixture, const Bytes& /*payload*/) {
                    return fixture.sign("us", pae(bytes_of(fixture.statement.dump())));
                  })},
      {"a signature over another statement", unmet,
       instead_of("us",
                  [](const GatewayFixture& fixture, const Bytes& /*payload*/) {
                    json other = fixture.statement;
                    other["act"] = "write";
                    return fixture.sign("us", pae(statement::with_req(bytes_of(other.dump()))));
                  })},
      {"a signature of 63 bytes", unmet,
       instead_of("us",
                  [](const GatewayFixture& fixture, const Bytes& payload) {
                    Bytes sig = fixture.vouch("us", payload);
                    sig.pop_back();
                    return sig;
                  })},
      {"a signature with a byte behind it", unmet,
       instead_of("us",
                  [](const GatewayFixture& fixture, const Bytes& payload) {
                    Bytes sig = fixture.vouch("us", payload);
                    sig.push_back(0);
                    return sig;
                  })},
      {"a signature with one bit changed", unmet,
       instead_of("us",
                  [](const GatewayFixture& fixture, const Bytes& payload) {
                    Bytes sig = fixture.vouch("us", payload);
                    sig[40] ^= 1;
                    return sig;
                  })},
      {"an empty signature", unmet,
       instead_of("us", [](const GatewayFixture& /*fixture*/,
                           const Bytes& /*payload*/) { return Bytes(); })},
      {"64 zeros", unmet,
       instead_of("us", [](const GatewayFixture& /*fixture*/,
                           const Bytes& /*payload*/) { return Bytes(64); })},
      {"a root's signature as a person's", unmet,
       instead_of("us",
                  [](const GatewayFixture& /*fixture*/, const Bytes& payload) {
                    return Roots::instance().person("us").sshsig("quorate-attest", pae(payload));
                  })},
  };
}

// A quorum of its own, 2 of 3, stands in the policy as `us`; one of its nodes signs.
Decision with_a_partial(GatewayFixture& fixture) {
  testing::SeededEntropy entropy(5);
  const testing::DealtRoot dealt = testing::deal(2, 3, entropy);
  const std::string ours = to_hex(Roots::instance().key("us").public_key().bytes());
  fixture.roots.replace(fixture.roots.find(ours), ours.size(),
                        to_hex(dealt.quorum.group_key.bytes()));
  fixture.signers = {"eu"};
  Envelope envelope = fixture.envelope();

  std::vector<frost::NoncePair> nonces;
  std::vector<frost::Commitment> commitments;
  for (std::size_t i = 0; i < 2; ++i) {
    nonces.push_back(frost::NoncePair::generate(dealt.shares[i], entropy));
    commitments.push_back(nonces.back().commitment());
  }
  const auto package =
      frost::Package::make(dealt.quorum, pae(envelope.payload), commitments).value();
  const auto partial = frost::sign(dealt.shares[0], std::move(nonces[0]), package).value();
  // As near to a signature as one node can come: its own commitment, and its part of the answer.
  Bytes sig;
  append(sig, commitments[0].hiding.bytes());
  append(sig, partial.value.bytes());
  envelope.signatures.push_back({"us", sig});
  return fixture.decide(envelope);
}

std::vector<Attack> of_nodes() {
  const auto judged = [](const std::function<void(ledger::Verdict&)>& change) {
    return instead_of("alpha", [=](const GatewayFixture& fixture, const Bytes& payload) {
      ledger::Verdict verdict = fixture.verdict(payload);
      change(verdict);
      return fixture.signed_verdict(verdict, "alpha");
    });
  };
  return {
      {"a threshold root's partial signature", unmet, with_a_partial},
      {"a node that refused", unmet, judged([](ledger::Verdict& v) {
         v.decision = ledger::Decision::refuse;
         v.code = number(Code::requester_not_allowed);
         v.document = {};
       })},
      {"a node that waits for approvals", unmet, judged([](ledger::Verdict& v) {
         v.decision = ledger::Decision::pending;
         v.code = number(Code::approval_missing);
       })},
      {"a node's verdict on another statement", unmet,
       judged([](ledger::Verdict& v) { v.document[0] ^= 1; })},
      {"a node's verdict on a file", unmet, judged([](ledger::Verdict& v) { v.kind = 3; })},
      {"a node's verdict without a receipt", unmet,
       instead_of("alpha",
                  [](const GatewayFixture& fixture, const Bytes& payload) {
                    auto verdict = ledger::decode_signed_verdict(fixture.vouch("alpha", payload));
                    verdict->receipt.clear();
                    return ledger::encode(*verdict);
                  })},
      {"a node's verdict with the receipt of another one", unmet,
       instead_of(
           "alpha",
           [](const GatewayFixture& fixture, const Bytes& payload) {
             auto verdict = ledger::decode_signed_verdict(fixture.vouch("alpha", payload));
             ledger::Verdict other = fixture.verdict(payload);
             other.request_id = {77};
             verdict->receipt =
                 ledger::decode_signed_verdict(fixture.signed_verdict(other, "alpha"))->receipt;
             return ledger::encode(*verdict);
           })},
      {"a node's bare signature over PAE", unmet,
       instead_of("alpha",
                  [](const GatewayFixture& fixture, const Bytes& payload) {
                    return fixture.sign("alpha", pae(payload));
                  })},
  };
}

std::vector<Attack> of_people() {
  const auto sshsig = [](const std::string& name_space) {
    return instead_of("carol", [=](const GatewayFixture& /*fixture*/, const Bytes& payload) {
      return Roots::instance().person("carol").sshsig(name_space, pae(payload));
    });
  };
  return {
      {"a person's signature for files", unmet, sshsig("file")},
      {"a person's signature for requests", unmet, sshsig("quorate-request")},
      {"a person's approval of a request", unmet, sshsig("quorate-approval")},
      {"a person's signature over the bare payload", unmet,
       instead_of("carol",
                  [](const GatewayFixture& /*fixture*/, const Bytes& payload) {
                    return Roots::instance().person("carol").sshsig("quorate-attest", payload);
                  })},
      {"a person's signature in its armour", unmet,
       instead_of("carol",
                  [](const GatewayFixture& fixture, const Bytes& payload) {
                    const auto sig = ssh::Sshsig::parse_blob(fixture.vouch("carol", payload));
                    return as_bytes(sig->armour());
                  })},
      {"touch where a PIN is demanded", unmet,
       [](GatewayFixture& fixture) {
         fixture.signers = {"eu", "carol"};
         const std::string name = "name = \"carol\"";
         fixture.roots.replace(fixture.roots.find(name), name.size(),
                               name + "\npresence = \"verified\"");
         return fixture.decide();
       }},
  };
}

std::vector<Attack> of_older_kinds() {
  const auto of = [](const std::string& name, const std::function<void(Bytes&)>& change) {
    return instead_of(name, [=](const GatewayFixture& fixture, const Bytes& payload) {
      Bytes sig = fixture.vouch(name, payload);
      change(sig);
      return sig;
    });
  };
  const auto text = [](const Bytes& payload) { return std::string(text_of(pae(payload))); };
  return {
      {"an RSA signature with SHA-512", unmet,
       instead_of("old-ca",
                  [=](const GatewayFixture& /*fixture*/, const Bytes& payload) {
                    return as_bytes(Roots::instance().rsa().sign("RS512", text(payload)));
                  })},
      {"an RSA signature with PSS", unmet,
       instead_of("old-ca",
                  [=](const GatewayFixture& /*fixture*/, const Bytes& payload) {
                    return as_bytes(Roots::instance().rsa().sign("PS256", text(payload)));
                  })},
      {"an RSA signature with a zero before it", unmet,
       of("old-ca", [](Bytes& sig) { sig.insert(sig.begin(), 0); })},
      {"an ECDSA signature of r = s = 0", unmet,
       of("hsm", [](Bytes& sig) { std::fill(sig.begin(), sig.end(), std::uint8_t{0}); })},
      {"an ECDSA signature with r and s exchanged", unmet,
       of("hsm", [](Bytes& sig) { std::rotate(sig.begin(), sig.begin() + 32, sig.end()); })},
  };
}

std::vector<Attack> of_providers() {
  const json good = {{"alg", "EdDSA"}, {"kid", "k1"}, {"typ", "JWT"}};
  const auto header = [=](const std::function<void(json&)>& change) {
    return instead_of("corp-idp", [=](const GatewayFixture& fixture, const Bytes& payload) {
      json changed = good;
      change(changed);
      return as_bytes(fixture.token(changed, payload));
    });
  };
  const auto claims = [](const std::function<void(json&)>& change) {
    return [=](GatewayFixture& fixture) {
      fixture.signers = {"eu", "corp-idp"};
      change(fixture.token_claims);
      return fixture.decide();
    };
  };
  const auto wrong_nonce = [](const std::function<std::string(const GatewayFixture&)>& nonce) {
    return [=](GatewayFixture& fixture) {
      fixture.signers = {"eu", "corp-idp"};
      fixture.token_claims["nonce"] = nonce(fixture);
      return fixture.decide();
    };
  };
  return {
      {"a token with alg none", unmet, header([](json& h) { h["alg"] = "none"; })},
      {"a token that names another algorithm", unmet, header([](json& h) { h["alg"] = "ES256"; })},
      {"a token of an unknown key", unmet, header([](json& h) { h["kid"] = "k2"; })},
      {"a token that brings its key", unmet,
       header([](json& h) { h["jwk"] = Roots::instance().provider().jwk("k1"); })},
      {"a token that says where its key is", unmet,
       header([](json& h) { h.update({{"jku", "https://evil.example/keys"}, {"kid", "k2"}}); })},
      {"a token signed with the public key as a secret", unmet,
       instead_of("corp-idp",
                  [](const GatewayFixture& fixture, const Bytes& payload) {
                    json c = fixture.token_claims;
                    c["nonce"] = token_nonce(payload);
                    const std::string secret =
                        Roots::instance().provider().jwk("k1").at("x").get<std::string>();
                    return as_bytes(testing::hmac_token(
                        secret, R"({"alg":"HS256","kid":"k1","typ":"JWT"})", c.dump()));
                  })},
      {"a token of another issuer", unmet,
       claims([](json& c) { c["iss"] = "https://evil.example"; })},
      {"a token for another audience", unmet, claims([](json& c) { c["aud"] = "wiki"; })},
      {"a token for two audiences", unmet, claims([](json& c) { c["aud"] = {"quorate", "wiki"}; })},
      {"a token that has expired", unmet,
       claims([](json& c) { c["exp"] = GatewayFixture::now_s - oidc::token_skew_s; })},
      {"a token of tomorrow", unmet,
       claims([](json& c) { c["nbf"] = GatewayFixture::now_s + 86400; })},
      {"a token without an end", unmet, claims([](json& c) { c.erase("exp"); })},
      {"a token for another statement", unmet, wrong_nonce([](const GatewayFixture& fixture) {
         json other = fixture.statement;
         other["act"] = "write";
         return token_nonce(statement::with_req(bytes_of(other.dump())));
       })},
      {"a token with the gateway's challenge as its nonce", unmet,
       wrong_nonce([](const GatewayFixture& /*fixture*/) { return std::string("challenge-1"); })},
      {"a token whose nonce has padding", unmet, wrong_nonce([](const GatewayFixture& fixture) {
         return token_nonce(fixture.payload()) + "=";
       })},
  };
}

}  // namespace

std::vector<Attack> attacks_with_other_signatures() {
  std::vector<Attack> all;
  for (const std::vector<Attack>& some :
       {of_quorums(), of_nodes(), of_people(), of_older_kinds(), of_providers()}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

}  // namespace quorate::attestation
