// `quorate root` and `quorate dealer`, and the flags that their commands share.

#pragma once

#include "client/cli/arguments.h"
#include "client/cli/console.h"
#include "client/operations/base/client.h"
#include "client/operations/roots/lead_ceremony.h"
#include "proto/x509/chain.h"

namespace quorate::cli {

// The commands under `quorate root` that have files of their own.
void add_root_create(CLI::App& root, Chosen& chosen);
void add_root_deal(CLI::App& root, Chosen& chosen);
void add_root_import(CLI::App& root, Chosen& chosen);
void add_root_certify(CLI::App& root, Chosen& chosen);
void add_root_chain(CLI::App& root, Chosen& chosen);  // and `csr`
void add_root_refresh(CLI::App& root, Chosen& chosen);
void add_root_reshare(CLI::App& root, Chosen& chosen);
void add_root_accept(CLI::App& root, Chosen& chosen);
void add_root_retire(CLI::App& root, Chosen& chosen);

// --admin-key and --admin-signature.
void add_administrators(CLI::App& command, Signers& signers);
void add_operator_key(CLI::App& command, Signers& signers);
// --wait
void add_wait_for_operators(CLI::App& command, bool& waits);

// A root as text and as JSON.

std::string format_root(const Client& client, const ceremony::EpochRecord& record);
Json json_of(const Client& client, const ceremony::EpochRecord& record);
// Writes one of these two as the command's result.
Exit print_root(const Console& console, const Client& client, const ceremony::EpochRecord& record);

// Subject, issuer, times and fingerprint of each certificate.
Json chain_json(const x509::Chain& chain);

// `ssh-ed25519 AAAA... NAME`: a line for authorized_keys or TrustedUserCAKeys.
std::string ssh_line(const ceremony::EpochRecord& record);
// RFC 8037 for Ed25519, RFC 7518 for RSA.
Json jwk(const ceremony::EpochRecord& record);

}  // namespace quorate::cli
