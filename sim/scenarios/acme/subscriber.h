// An ACME client's keys, and what it signs with them. All is Ed25519 by crypto/ed25519: so it is cheap,
// the same for the same entropy, and holds in the transparent group too. Tests use it as well.
//
//   const Subscriber alice(entropy);                       terms.account = alice.account();
//   const Bytes csr = csr_for(server_key, terms.names);
//   acme::Evidence evidence{order, alice.jwk(), alice.finalize(order, csr), {witness_of(node, order)}};

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/base64url.h"
#include "proto/acme/evidence.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/der.h"
#include "proto/x509/build.h"
#include "proto/x509/key.h"

namespace quorate::sim::orders {

// A CSR in DER, with the names as its alternative names.
inline Bytes csr_for(const ed25519::SigningKey& key, const std::vector<x509::Name>& names,
                     const x509::Attributes& subject = {}) {
  Bytes alternatives;
  for (const x509::Name& name : names) {
    append(alternatives,
           der::value(der::primitive(static_cast<std::uint8_t>(name.type)), {name.value}));
  }
  const Bytes extension =
      der::sequence({der::oid({0x55, 0x1d, 0x11}),
                     der::value(der::Tag::octet_string, {der::sequence({alternatives})})});
  const Bytes asked = der::sequence({der::oid({0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 9, 14}),
                                     der::value(der::Tag::set, {der::sequence({extension})})});
  const ssh::PublicKey public_key = ssh::PublicKey::of(key.public_key());
  const Bytes info = der::sequence(
      {der::value(der::Tag::integer, {Bytes{0}}), x509::der_of(subject), x509::spki_of(public_key),
       der::value(der::constructed(0), {names.empty() ? Bytes() : asked})});
  return x509::assemble(info, public_key, key.sign(info));
}

// The body of a POST, for a JWS in the compact form.
inline std::string flattened(const std::string& jws) {
  const std::size_t first = jws.find('.');
  const std::size_t last = jws.rfind('.');
  return R"({"protected":")" + jws.substr(0, first) + R"(","payload":")" +
         jws.substr(first + 1, last - first - 1) + R"(","signature":")" + jws.substr(last + 1) +
         "\"}";
}

// Also for a certificate's key, which may sign a revocation request. What it makes is in the compact form.
struct Subscriber {
  ed25519::SigningKey key;

  explicit Subscriber(Entropy& entropy) : key(ed25519::SigningKey::draw(entropy)) {}

  std::string jwk() const { return jose::jwk_of(ssh::PublicKey::of(key.public_key())); }
  acme::Account account() const { return layout::sha256({bytes_of(jwk())}); }
  std::string thumb() const { return acme::thumb(account()); }
  // As a statement has it.
  Bytes ssh_blob() const { return ssh::PublicKey::of(key.public_key()).blob(); }

  // Under any header, right or wrong.
  std::string sign(std::string_view header, std::string_view payload) const {
    const std::string text = to_base64url(bytes_of(header)) + "." + to_base64url(bytes_of(payload));
    return text + "." + to_base64url(key.sign(bytes_of(text)));
  }
  // Without a `kid`, the header has the JWK.
  std::string jws(const std::string& url, std::string_view payload,
                  const std::string& nonce = "AAAA", const std::string& kid = "") const {
    const std::string who = kid.empty() ? R"("jwk":)" + jwk() : R"("kid":")" + kid + "\"";
    return sign(R"({"alg":"EdDSA",)" + who + R"(,"nonce":")" + nonce + R"(","url":")" + url + "\"}",
                payload);
  }
  std::string finalize(const acme::Order& order, ByteView csr) const {
    return jws("https://acme.test/finalize/" + acme::id_text(acme::order_id(order)),
               R"({"csr":")" + to_base64url(csr) + "\"}", "AAAA",
               "https://acme.test/acct/" + thumb());
  }
  std::string revoke(ByteView certificate, int reason = 0) const {
    return jws("https://acme.test/revoke", R"({"certificate":")" + to_base64url(certificate) +
                                               R"(","reason":)" + std::to_string(reason) + "}");
  }
};

// As if this node had seen every name of the order.
inline acme::Witness witness_of(const ed25519::SigningKey& node, const acme::Order& order,
                                acme::Method method = acme::Method::http_01) {
  acme::Witness witness{node.public_key().bytes(), {}};
  const acme::OrderId id = acme::order_id(order);
  for (std::size_t place = 0; place < order.terms.names.size(); ++place) {
    witness.sightings.push_back(
        acme::make_sighting(node, id, place, {method, order.terms.opened, {10, 0, 0, 1}}));
  }
  return witness;
}

}  // namespace quorate::sim::orders
