// The own certificate of a root of purpose x509-ca: made, brought to the members, and fetched from them.

#pragma once

#include "client/cli/artifact.h"
#include "client/operations/signing/saved_request.h"
#include "proto/x509/terms.h"

namespace quorate::cli {

// `usage` for a root that has no terms.
[[nodiscard]] CommandResult<x509::Issuer> x509_issuer(const ceremony::EpochRecord& record);

struct HeldCertificate {
  Bytes der;
  x509::Validity validity;
};
// Of those that verify, the one that lasts longest. `evidence_missing` where a threshold of members hold none.
[[nodiscard]] CommandResult<HeldCertificate> fetch_x509_root(Client& client,
                                                             const ceremony::EpochRecord& record,
                                                             driver::Milliseconds timeout);

struct X509RootParams {
  std::string validity;  // -V; empty: the times of the terms
  std::optional<Path> administrator_key;
  std::optional<Path> output;  // written, and nothing published
};
[[nodiscard]] CommandResult<Delivered> certify_x509_root(Client& client,
                                                         const ceremony::EpochRecord& record,
                                                         const X509RootParams& params);

// For a request of kind 20 that a threshold has signed: has every other member sign it too, names
// who does not, and publishes the certificate.
[[nodiscard]] CommandResult<Delivered> publish_x509_root(Client& client,
                                                         const ceremony::EpochRecord& record,
                                                         const LoadedRequest& asked,
                                                         const Signature& signature);

}  // namespace quorate::cli
