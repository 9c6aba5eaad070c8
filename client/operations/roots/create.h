// Creates a root whose key is generated as shares, so that nobody ever holds it.

#pragma once

#include "client/keys/existing_ca.h"
#include "client/operations/base/client.h"
#include "client/operations/roots/lead_ceremony.h"

namespace quorate::operations {

// The terms of a root of purpose x509-ca: its subject, scope and validity, which never change.

// As people type them.
struct CaConstraintParams {
  std::string subject;
  std::vector<std::string> scope;
  std::string validity;
  std::string crl;
  bool is_issuing = false;
  std::string usage = {};  // of its issuing CAs: empty, `server` or `both`

  friend bool operator==(const CaConstraintParams&, const CaConstraintParams&) = default;
};

// The encoded terms. For any other purpose they are empty, and `params` must be empty too.
CommandResult<Bytes> terms_of(const CaConstraintParams& params, std::string_view purpose);
// For an import: the terms of the CA's certificate, with the scope that its parents leave. `params`
// may choose another within the certificate's own constraints, since parents can change.
CommandResult<Bytes> terms_of(const CaConstraintParams& params, const x509::ExistingCa& ca);

// Tells the observer the terms, if there are any, and what follows from them.
void announce_constraints(const Observer& observer, ByteView terms);

struct RootParams {
  std::string name;
  std::string purpose;
  std::optional<std::uint16_t> threshold;
  std::vector<std::string> members;  // names in the roster; the first becomes participant 1
  Signers signers{};
  CaConstraintParams terms{};
};

// Warns of weak choices, leads the ceremony, and has an X.509 root sign its own certificate.
CommandResult<EpochRecord> create_root(Client& client, const RootParams& params);
// If the threshold is too small for nodes to keep released names from changing.
void warn_of_final_after(const Observer& observer, const RootParams& params);
// What lead_creation() would propose.
CommandResult<ceremony::Proposal> propose_creation(const Client& client, const RootParams& params,
                                                   const Bytes& terms);
// Only the ceremony, with terms that are already encoded.
CommandResult<EpochRecord> lead_creation(Client& client, const RootParams& params,
                                         const Bytes& terms = {});

}  // namespace quorate::operations
