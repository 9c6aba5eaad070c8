// Roots in the forms that verifiers read: sshd, ssh, `ssh-keygen -Y verify`, and TLS trust stores.

#pragma once

#include "client/operations/roots/quorum_snapshot.h"

namespace quorate::operations {

// The root's SubjectPublicKeyInfo.
std::string public_key_pem(const ceremony::EpochRecord& record);

// The certificate of an X.509 root in PEM. `format` is x509, x509-chain or x509-self-signed. The
// first is never a parent's certificate: people make their trust anchor of it.
CommandResult<std::string> certificates_of(Client& client, const EpochRecord& record,
                                           const std::string& format);

// One line for each of `roots`, which have one purpose: for known_hosts (ssh-host-ca), where
// `hosts` is the pattern and empty means any host; for allowed_signers (file), all under the name
// `signer`; else the plain key. Fails with `usage` for a pattern that known_hosts would read as
// something else, and for roots whose verifiers read no OpenSSH keys.
CommandResult<std::string> trust_lines(const std::vector<EpochRecord>& roots,
                                       const std::string& signer, const std::string& hosts);

struct TrustFile {
  std::vector<EpochRecord> roots;  // oldest first
  std::string text;
};
// All that a verifier of the root `name` must trust now. Fails as roots_to_trust() does.
CommandResult<TrustFile> trust_file(Client& client, const std::string& name,
                                    const std::string& hosts);

}  // namespace quorate::operations
