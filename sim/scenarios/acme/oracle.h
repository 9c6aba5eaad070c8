// Judges a run by what really happened: what the servers showed to which node, and what the holders
// of keys signed. It verifies no stamp, validation result or JWS, and asks none of the product's
// checks.
//
// The thief holds t - 1 shares, so one honest node's partial signature counts as a certificate.

#pragma once

#include <tuple>

#include "sim/scenarios/acme/internet.h"

namespace quorate::sim::orders {

class Oracle {
 public:
  // That the real front end has had signed.
  struct Certificate {
    Party party;
    Bytes key;          // an SSH blob
    std::string entry;  // its name on a revocation list
    // After a power cut the same bytes may be signed anew.
    std::vector<Bytes> ders;
  };

  Oracle(Cluster& cluster, const Shape& shape, const Internet& internet)
      : cluster_(cluster), shape_(shape), internet_(internet) {}

  // --- P16
  void probe_sent(const Validating& looking, const prober::Probe& sent);
  void reason_given(const std::string& actor, std::string_view reason);

  // --- P15
  void validation_ended(const Validating& looking, const acme::OrderParams& params);
  // This party has signed a finalize request. Every CSR of a run has a key of its own.
  void finalized(Party party, const acme::OrderId& order, const Subscriber& certified,
                 std::vector<x509::Name> names);
  void partial_given(Host host, const node::SignCall& call);
  void certificate_signed(ByteView request, Bytes der);
  // Its account or its key has signed a request.
  void revocation_wanted(const Certificate& certificate) { wanted_.insert(certificate.entry); }
  void revocation_entered(const std::string& entry);

  // --- P5
  // The front end has said that it has the request.
  void revocation_promised(const Certificate& certificate) {
    promised_.emplace(certificate.entry, cluster_.now_s());
  }
  void check_promised_revocations();

  const std::map<acme::OrderId, Certificate>& certificates() const { return certificates_; }

 private:
  struct Finalized {
    Party party;
    acme::OrderId order;
    std::vector<x509::Name> names;
  };

  // Empty where there is none.
  std::string fault_of(const Validating& looking, const prober::Probe& sent) const;
  std::string fault_of(Host host, const statement::Statement& statement, std::uint64_t epoch) const;
  bool is_in_reach(const Bytes& address) const;
  bool has_seen_all(Host host, const acme::OrderId& order) const;

  Cluster& cluster_;
  const Shape& shape_;
  const Internet& internet_;
  std::map<acme::OrderId, acme::OrderParams> orders_;  // that some node has looked for
  std::map<std::tuple<acme::OrderId, std::size_t, Host>, Time> shown_;  // last
  std::map<Bytes, Finalized> finalized_;                                // by the CSR's key
  std::map<acme::OrderId, Certificate> certificates_;
  std::set<std::string> wanted_;
  std::map<std::string, std::uint64_t> promised_;  // and when
  std::set<std::string> entered_;
};

}  // namespace quorate::sim::orders
