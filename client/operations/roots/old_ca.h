// The CA that `root import` takes over: its certificate, and what it has revoked.

#pragma once

#include "client/cli/base/signing.h"
#include "client/operations/roots/dealing.h"
#include "client/operations/revocation/carried_revocations.h"

namespace quorate::cli {

struct OldCaOptions {
  std::optional<Path> certificate;
  std::string crl;  // a file, or `none`
  std::string leaves_end;
  Credentials credentials;  // for the revocation list
  std::string list_root;
};

// --certificate, --old-crl, --old-leaves-end, --key, --list-root
void add_old_ca_options(CLI::App& command, OldCaOptions& options);

struct OldCa {
  ssh::PublicKey key;
  ByteArray<32> root_id;
  std::uint16_t modulus_bits;  // 0: Ed25519
  Bytes terms;
  OldRevocations revoked{};  // without the members
};

// Nothing without --certificate. Asks no node.
[[nodiscard]] CommandResult<std::optional<OldCa>> read_old_ca(const Console& console,
                                                              const OldCaOptions& options,
                                                              const DealingOptions& dealing);

}  // namespace quorate::cli
