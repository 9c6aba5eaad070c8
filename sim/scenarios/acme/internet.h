// Names with their owners, and the DNS servers and hosts behind them as each node finds them. It stands
// where `quorate-prober` stands: a probe goes in, and its answer comes out. All of it is memory.

#pragma once

#include "proto/acme/answer.h"
#include "proto/acme/order.h"
#include "proto/acme/probe.h"
#include "sim/scenarios/acme/shape.h"
#include "sim/scenarios/acme/subscriber.h"

namespace quorate::sim::orders {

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

// One look of one node.
struct Looking {
  Host node;
  acme::OrderId order;
  std::size_t place;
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
  std::optional<probe::Answer> answer(Looking& looking, const probe::Probe& sent);

 private:
  // A site as one node finds it.
  struct View {
    const Site& site;
    Party holder;
    Site::Kind kind;
    Site::Caa caa;
  };

  probe::Answer resolve(Looking& looking, const View& view, const probe::Query& query);
  probe::Answer caa_records(Looking& looking, const View& view, const std::string& asked) const;
  probe::Answer text_records(Looking& looking, const View& view, const std::string& asked) const;
  probe::Answer page(Looking& looking, const View& view, const probe::Get& get) const;
  probe::Answer handshake(Looking& looking, const View& view) const;
  bool has_put_up(const View& view, acme::Method method, const std::string& token) const;
  // The holder's key authorization for the look's token. It notes whose that is.
  std::string show_proof(Looking& looking, const View& view) const;

  Stream stream_;
  std::vector<Subscriber> accounts_;  // by Party
  std::vector<Site> sites_;
  std::vector<Proof> proofs_;
};

}  // namespace quorate::sim::orders
