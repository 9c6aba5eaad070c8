// A root that others know by another certificate than its self-signed one: an imported CA, or one
// under a parent. The root's nodes keep that chain for clients.
//
//   request_parent()  ->  the parent signs the CSR  ->  set_x509_chain()
//   fit_to_chain()  ->  the root signs a certificate  ->  chain_behind()

#pragma once

#include "client/operations/signing/job.h"
#include "proto/x509/chain.h"

namespace quorate::operations {

using StoredChain = std::optional<x509::SignedChain>;

// The newest that verifies, of those that the nodes hold; none if a threshold of members hold none.
CommandResult<StoredChain> fetch_x509_chain(Client& client, const ceremony::EpochRecord& record,
                                            rpc::Milliseconds timeout);
// When what the root has signed stops verifying.
CommandResult<x509::Ending> fetch_x509_ending(Client& client, const ceremony::EpochRecord& record,
                                              rpc::Milliseconds timeout);

// For the statement of a certificate: the same, or one that ends with the root's chain if that ends
// first. Fails with `usage` if verifiers would refuse it under that chain. It changes nothing
// where no node answers: signing will fail.
CommandResult<statement::Statement> fit_to_chain(Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 statement::Statement statement);

// A renewal lasts as long as the old certificate was meant to. So FILE.lifetime keeps that beside
// one that was shortened. It is removed, if `granted` is what was `wanted`.
void remember_lifetime(const Observer& observer, const Path& file, const x509::Validity& wanted,
                       const x509::Validity& granted);
x509::Validity wanted_validity(const Path& file, const x509::Validity& granted);

// What belongs behind the certificate with this signature, in DER. Empty unless the root has a
// parent.
CommandResult<std::vector<Bytes>> chain_behind(Client& client, const ceremony::EpochRecord& record,
                                               const Signature& signature);
// As write_out(), with the certificate and that chain as the artifact.
CommandResult<Signed> write_with_chain(Client& client, Signed result, Overwrite overwrite);

struct ParentRequestParams {
  std::optional<Path> administrator_key;
  Path output;
  Overwrite overwrite;
};
// Has the root sign a CSR for its own key, and writes it.
CommandResult<Signed> request_parent(Client& client, const ceremony::EpochRecord& record,
                                     const ParentRequestParams& params);

// The root's chain from files in PEM or DER, in any order. Fails with `usage`.
CommandResult<x509::Chain> read_chain_files(const ceremony::EpochRecord& record,
                                            const std::vector<std::string>& files);

struct PublishedChain {
  ceremony::EpochRecord record;
  x509::Chain chain;
};
// Has the root sign the chain, and publishes it. A certificate that comes alone keeps the parents
// that are held, if they issued it. Fails with `usage` unless the chain fits the root and is valid
// now.
CommandResult<PublishedChain> set_x509_chain(Client& client, const ceremony::EpochRecord& record,
                                             x509::Chain chain,
                                             const std::optional<Path>& administrator_key);
// The last step of that, for a statement of kind 35 that the root has signed.
CommandResult<PublishedChain> publish_x509_chain(Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 const statement::Statement& statement,
                                                 const Signature& signature);
// Publishes the chain that the members hold once more, if there is one.
CommandResult<Done> publish_x509_chain_again(Client& client, const ceremony::EpochRecord& record);

// `under CN=Parent, until ...`
std::string format_chain(const x509::Chain& chain);

}  // namespace quorate::operations
