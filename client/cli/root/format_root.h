// A root as text and as JSON.

#pragma once

#include "client/cli/base/console.h"
#include "client/operations/base/client.h"
#include "proto/x509/chain.h"

namespace quorate::cli {

std::string format_root(const Client& client, const ceremony::EpochRecord& record);
Json json_of(const Client& client, const ceremony::EpochRecord& record);
// Writes one of these two as the command's result.
Exit print_root(const Console& console, const Client& client, const ceremony::EpochRecord& record);

// Subject, issuer, times and fingerprint of each certificate.
Json chain_json(const x509::Chain& chain);

// `ssh-ed25519 AAAA... NAME`: a line for authorized_keys or TrustedUserCAKeys.
std::string ssh_line(const ceremony::EpochRecord& record);
// SubjectPublicKeyInfo.
std::string pem(const ceremony::EpochRecord& record);
// RFC 8037 for Ed25519, RFC 7518 for RSA.
Json jwk(const ceremony::EpochRecord& record);

}  // namespace quorate::cli
