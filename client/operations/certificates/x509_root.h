// The self-signed certificate of a root of purpose x509-ca. The root's nodes keep it for clients.

#pragma once

#include "client/operations/signing/job.h"
#include "client/operations/signing/pending_request.h"
#include "proto/x509/chain.h"

namespace quorate::operations {

// Fails with `usage` for a root of another purpose, or one without a subject and a scope.
CommandResult<x509::Issuer> x509_issuer(const ceremony::EpochRecord& record);

struct StoredCertificate {
  Bytes der;
  x509::Validity validity;
};
// The certificate that lasts longest, of those that the nodes hold and that verify. Fails with
// `evidence_missing` if a threshold of members hold none.
CommandResult<StoredCertificate> fetch_x509_root(Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 rpc::Milliseconds timeout);

struct CertifiedX509Root {
  ceremony::EpochRecord record;
  Signature signature;
  x509::Validity validity;  // of the certificate that was published
  bool is_kept;             // the earlier certificate lasts as long, and stays
  std::vector<NodeOutcome> shares_not_signed;
  x509::Ending real = {};  // of the certificate that clients have, which may be another
};
std::string format_certified(const CertifiedX509Root& root);
// Fails with `shares_not_signed`: as `too_few` if those members are all out of reach, else as
// `refused`.
CommandResult<Done> check_all_shares_signed(const CertifiedX509Root& root);

// For a request that a threshold has signed: has every other member sign it too, so that each share
// is seen to work, and publishes the certificate.
CommandResult<CertifiedX509Root> publish_x509_root(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   const LoadedRequest& loaded,
                                                   const Signature& signature);

struct X509RootParams {
  std::string validity;  // -V; empty: the times that the root was made with
  std::optional<Path> administrator_key;
  std::optional<Path> output;  // write the certificate there, and publish nothing
};
using X509RootResult = std::variant<CertifiedX509Root, Signed>;  // Signed: with `output`
CommandResult<X509RootResult> certify_x509_root(Client& client, const ceremony::EpochRecord& record,
                                                const X509RootParams& params);

// Adds the next step to an error about a root's own certificate, X.509 or OpenPGP.
CommandError for_administrators(CommandError reason, const std::optional<Path>& output);

// Sends such a certificate to the members. Fails with `too_few_nodes` unless t of them take it, and
// n - t + 1.
CommandResult<Done> publish_certificate(Client& client, const ceremony::EpochRecord& record,
                                        std::string_view type, const Bytes& certificate);

}  // namespace quorate::operations
