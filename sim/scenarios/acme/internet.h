// Names with their owners, and the DNS servers and hosts behind them as each node finds them. It
// stands where `quorate-prober` stands: a probe goes in, and its answer comes out. All of it is
// memory.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/base64url.h"
#include "proto/acme/evidence.h"
#include "proto/acme/order.h"
#include "proto/acme/probe.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/der.h"
#include "proto/x509/encode_certificate_and_crl.h"
#include "proto/x509/key.h"
#include "sim/scenarios/cluster.h"

namespace quorate::sim::orders {

// What all who take part in the workload `acme` share: its names, and whose keys the thief has.

inline constexpr const char* root_name = "acme-ca";
inline constexpr const char* nodes_profile = "acme";
inline constexpr const char* zone = "corp.example";  // the root's scope, beside 10.0.0.0/8
inline constexpr const char* ca_identity = "ca.corp.example";
inline constexpr const char* front_end_url = "https://acme.corp.example";
inline constexpr std::uint64_t certificate_life_s = std::uint64_t{30} * 86'400;

// The two clients with the role `acme`. Each has a key of its own, so that neither meets the
// other's limits.
inline constexpr const char* front_name = "front";
inline constexpr const char* thief_name = "thief";

struct Shape {
  // How the thief's nodes treat the real front end.
  enum class Conduct { correct, silent, lying };

  explicit Shape(const Cluster& cluster);

  std::size_t views = 0;
  Hosts corrupt;               // t - 1, which the thief holds whole. The adversary's node is one
  std::optional<Host> robbed;  // an honest one whose identity key he has too
  Conduct conduct = Conduct::correct;
  bool reaches_everywhere = false;  // otherwise 10.0.0.0/8 and fd10::/16

  bool is_key_stolen(Host host) const { return corrupt.contains(host) || robbed == host; }
};

// The profile, the two clients, and where nodes may look.
void write_files(Cluster& cluster, const Shape& shape);

// An ACME client's keys, and what it signs with them. All is Ed25519 by crypto/ed25519: so it is
// cheap, the same for the same entropy, and holds in the transparent group too. Tests use it as
// well.
//
//   const Subscriber alice(entropy);                       terms.account = alice.account();
//   const Bytes csr = csr_for(server_key, terms.names);
//   acme::Evidence evidence{order,
//       alice.jwk(), alice.finalize(order, csr), {witness_of(node, order)}};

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

// Also for a certificate's key, which may sign a revocation request. What it makes is in the
// compact form.
struct Subscriber {
  ed25519::SigningKey key;

  explicit Subscriber(Entropy& entropy) : key(ed25519::SigningKey::draw(entropy)) {}

  std::string jwk() const { return jose::jwk_of(ssh::PublicKey::of(key.public_key())); }
  acme::Account account() const { return encoding::sha256({bytes_of(jwk())}); }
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
    const std::string key_field = kid.empty() ? R"("jwk":)" + jwk() : R"("kid":")" + kid + "\"";
    return sign(
        R"({"alg":"EdDSA",)" + key_field + R"(,"nonce":")" + nonce + R"(","url":")" + url + "\"}",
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
inline acme::NodeValidation witness_of(const ed25519::SigningKey& node, const acme::Order& order,
                                       acme::Method method = acme::Method::http_01) {
  acme::NodeValidation validation{node.public_key().bytes(), {}};
  const acme::OrderId id = acme::order_id(order);
  for (std::size_t index = 0; index < order.terms.names.size(); ++index) {
    validation.results.push_back(
        acme::make_validation_result(node, id, index, {method, order.terms.opened, {10, 0, 0, 1}}));
  }
  return validation;
}

// It stands in all that servers send beside proofs, and so may stand in no reason.
inline constexpr const char* content_mark = "marked-content";
inline constexpr const char* challenge_folder = "/.well-known/acme-challenge/";

enum class Party { alice, bob, thief };
std::string party_name(Party party);

struct Site {
  enum class Kind {
    plain,
    stateless,    // answers every token with its owner's thumbprint
    redirecting,  // to https, and from there to another host in the root's scope
    dead_ipv6,    // its first address takes no connections
    // The thief's traps.
    rebinding,  // only its first A record is in reach
    special,    // its addresses are loopback, link-local and the like
    far,        // its address is a public one
    to_other_path,
    to_other_zone,
    to_special,
    looping,
    chatty,  // answers everything, and never with the proof
    silent,
  };
  // Where the query `fails`, the records forbid.
  enum class Caa { none, allows, pins_owner, forbids, fails };

  std::string host;
  Bytes address;
  Party owner;
  Kind kind;
  Caa caa = Caa::none;
  Hosts fooled = {};    // whose DNS and routes for it lead to the thief
  Hosts flapping = {};  // whose queries for it fail now and then

  x509::Name name() const;
  x509::Name wildcard() const;
  x509::Name address_name() const;
};

// What somebody has put up for a challenge. One of `dns-persist-01` has no token.
struct Proof {
  const Site* site;
  Party party;
  acme::Method method;
  std::string token;
};

// One validation of one node.
struct Validating {
  Host node;
  acme::OrderId order;
  std::size_t name_index;
  x509::Name name;
  acme::Account account;
  std::string token;

  // What it has been told so far.
  bool is_cleared_by_caa = false;
  std::set<Bytes> addresses = {};
  unsigned redirects = 0;
  bool was_shown_proof = false;  // of this account, for this token
};

class Internet {
 public:
  explicit Internet(Cluster& cluster);

  const Subscriber& account_of(Party party) const;
  std::vector<const Site*> sites_of(Party party) const;
  // By its first label.
  const Site& site(const std::string& label) const;
  // For a host, its wildcard or its address.
  const Site& site_of(const x509::Name& name) const;

  // The owner's proof is seen by the nodes that are not fooled, and the thief's by those that are.
  void put_up(Proof proof) { proofs_.push_back(std::move(proof)); }
  void take_down(const std::string& token);

  // Nothing: no answer ever comes.
  std::optional<prober::Answer> answer(Validating& looking, const prober::Probe& sent);

 private:
  // A site as one node finds it.
  struct View {
    const Site& site;
    Party holder;
    Site::Kind kind;
    Site::Caa caa;
  };

  prober::Answer resolve(Validating& looking, const View& view, const prober::Query& query);
  prober::Answer caa_records(Validating& looking, const View& view,
                             const std::string& query_name) const;
  prober::Answer text_records(Validating& looking, const View& view,
                              const std::string& query_name) const;
  prober::Answer page(Validating& looking, const View& view, const prober::Get& get) const;
  prober::Answer handshake(Validating& looking, const View& view) const;
  bool has_put_up(const View& view, acme::Method method, const std::string& token) const;
  // The holder's key authorization for the validation's token. It notes whose that is.
  std::string show_proof(Validating& looking, const View& view) const;

  Stream stream_;
  std::vector<Subscriber> accounts_;  // by Party
  std::vector<Site> sites_;
  std::vector<Proof> proofs_;
};

}  // namespace quorate::sim::orders
