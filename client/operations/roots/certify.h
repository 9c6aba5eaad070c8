// A root's own certificate, X.509 or OpenPGP: makes, renews or revokes it, and publishes it to the
// members.

#pragma once

#include "client/operations/certificates/x509_root.h"
#include "client/operations/roots/lead_ceremony.h"
#include "client/operations/roots/quorum_snapshot.h"

namespace quorate::operations {

struct CertifyParams : X509RootParams {
  std::string name;
  std::string user_id;        // OpenPGP: needed the first time
  std::string reason;         // OpenPGP: revokes the key for this reason
  bool is_confirmed = false;  // revoke without asking
};

struct CertifiedOpenPgpKey {
  EpochRecord record;
  Signature signature;
  openpgp::SelfSignature self;  // the new one; of several, that of the primary user id
  openpgp::Certificate all;
  std::uint64_t expires;  // as KeyringEntry says it now
};
using CertifyResult =
    std::variant<CertifiedX509Root, CertifiedOpenPgpKey, Signed>;  // Signed: with `output`

CommandResult<CertifyResult> certify_root(Client& client, const CertifyParams& params);

// Adds a self-signature to those that the members hold, and publishes them all. With `output` it
// only writes that file. `more`: others that were just made.
CommandResult<CertifyResult> add_self_signature(Client& client, const EpochRecord& record,
                                                const statement::Statement& statement,
                                                const Signature& signature,
                                                const std::optional<Path>& output,
                                                Overwrite overwrite,
                                                const openpgp::SelfSignatures& more = {});

// Certifies a new X.509 root. Does nothing for a root without terms. Fails unless every share has
// signed, so that an import does not go on to destroy the key.
CommandResult<Done> certify_new_root(Client& client, const EpochRecord& record,
                                     const Signers& signers);

// For a command that is run again: finishes what certify_new_root() had begun.
CommandResult<Done> certify_unless_certified(Client& client, const EpochRecord& record,
                                             const Signers& signers);

// Publishes the certificate that the members hold once more, so that new members get it too.
CommandResult<Done> publish_again(Client& client, const EpochRecord& record);

}  // namespace quorate::operations
