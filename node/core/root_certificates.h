// The own certificates and chains of the node's roots, X.509 and OpenPGP. Administrators have them
// signed, and anybody brings and fetches them.

#pragma once

#include "node/core/roots.h"
#include "proto/release/openpgp_certificate.h"

namespace quorate::node {

class RootCertificates {
 public:
  RootCertificates(store::Store& store, const Roots& roots) : store_(store), roots_(roots) {}

  // Each belongs into a transaction.
  Result<trust::Taken> take_openpgp(const Publish& ask);
  Result<trust::Taken> take_x509(const Publish& ask, std::uint64_t now_s);
  Result<trust::Taken> take_chain(const Publish& ask, std::uint64_t now_s);

  Result<Holding> held(const WantedHolding& ask);
  // `created` is believed only of an imported key that has no certificate here yet.
  Result<openpgp::Certificate> openpgp_of(const Root& root, std::uint64_t created);
  Result<std::optional<x509::SignedChain>> stored_chain(const RootId& id);
  // A first chain that names no parent: the key itself signed it, with the times of the proposal.
  Result<bool> is_known_from_terms(const x509::Chain& chain, const Root& root);

 private:
  store::Store& store_;
  const Roots& roots_;
};

}  // namespace quorate::node
