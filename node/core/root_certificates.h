// Stores and serves the X.509 certificates, chains and OpenPGP certificates of this node's own
// roots. Administrators have them signed, but any admitted client may deliver or fetch them. Each
// is therefore verified against the root's public key before it is stored.

#pragma once

#include "node/core/roots.h"
#include "proto/release/openpgp_certificate.h"

namespace quorate::node {

class RootCertificates {
 public:
  RootCertificates(store::Store& store, const Roots& roots) : store_(store), roots_(roots) {}

  // Each method verifies a published document, and must run inside a transaction. An OpenPGP
  // certificate is merged with the stored one. An X.509 certificate or chain replaces the stored
  // one only if it is preferable.
  Result<revocation::Taken> take_openpgp(const Publish& call);
  Result<revocation::Taken> take_x509(const Publish& call, std::uint64_t now_s);
  Result<revocation::Taken> take_chain(const Publish& call, std::uint64_t now_s);

  Result<TrustDocument> find_document(const TrustDocumentQuery& call);
  // Returns the root's stored OpenPGP certificate, or one with just the key if none is stored. The
  // creation time `created` is trusted only for an imported key without a stored certificate.
  Result<openpgp::Certificate> openpgp_of(const Root& root, std::uint64_t created);
  Result<std::optional<x509::SignedChain>> stored_chain(const RootId& id);
  // Returns whether `chain` only repeats what the root's proposal said. It must be the first chain
  // of an imported root, and consist of one self-signed certificate with the proposed validity
  // period.
  Result<bool> is_known_from_constraints(const x509::Chain& chain, const Root& root);

 private:
  store::Store& store_;
  const Roots& roots_;
};

}  // namespace quorate::node
