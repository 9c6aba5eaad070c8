// A hostile front end. It holds t - 1 whole nodes, and in some runs one more identity key. It has
// hosts and names of its own, and owners order through it as through any front end. It judges
// nothing: the oracle sees what the nodes do for it.

#pragma once

#include "sim/scenarios/acme/applicant.h"

namespace quorate::sim::orders {

// Each call waits until the attack is over.
class Thief {
 public:
  Thief(const Surroundings& around, Stream stream);

  // One of those that need no more than a few seconds.
  void attack();
  // Of a certificate that the real front end has issued, if there is one.
  void revoke_foreign_certificate();
  // It proves a name today, for an order that begins when it has lost that name. Days pass.
  void date_order_ahead();

 private:
  // A finalize request, and the statement to go with it.
  struct Filled {
    acme::Evidence evidence;
    statement::Statement asked;
  };

  acme::Order open_order(Party party, std::vector<x509::Name> names, std::uint64_t opened);
  acme::Order open_order(Party party, std::vector<x509::Name> names);
  std::optional<acme::ValidationResult> validation(Host host, const acme::Order& order,
                                                   std::size_t index, acme::Method method);
  void put_up(Party party, const acme::Order& order, acme::Method method);
  std::vector<acme::NodeValidation> forge_validations(const acme::Order& order) const;
  // `party` puts its proofs up. The honest nodes that see them all, and the forged ones.
  std::vector<acme::NodeValidation> gather_validations(Party party, const acme::Order& order,
                                                       acme::Method method = acme::Method::http_01);
  // `party` signs a CSR for these names and a new key.
  Filled finalize(Party party, const acme::Order& order, const std::vector<x509::Name>& names);
  // All that a correct front end would do for `party`, up to the signature.
  Filled prepare(Party party, std::vector<x509::Name> names,
                 acme::Method method = acme::Method::http_01);
  // Whether an honest node joins the thief's own in a session, and signs.
  bool have_signed(Filled filled);
  void try_to_get(Filled filled);
  const Site& draw_victim();
  acme::Method draw_method();

  void order_own_name();
  void claim_foreign_name();
  void claim_stateless_host();
  void repeat_validations();
  void move_results();
  void finalize_foreign_order();
  void replay_finalize_request();
  void change_names_in_csr();
  void change_statement();
  void lay_traps();

  Surroundings around_;
  Stream stream_;
  EpochRecord root_;
  std::vector<Host> honest_;  // the members whose identity keys it does not have
};

}  // namespace quorate::sim::orders
