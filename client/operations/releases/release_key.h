// A root's public key in the formats of OpenPGP, minisign and Nix. These also hold a creation time,
// an id or a name. For an imported root that comes from roots/NAME.public in the home. Without that
// file these functions fail, because users' tools would not recognise the key.

#pragma once

#include "client/operations/base/client.h"
#include "proto/release/minisign.h"
#include "proto/release/openpgp_certificate.h"

namespace quorate::operations {

// These three ask no node.
CommandResult<openpgp::KeyringEntry> openpgp_key(const Client& client,
                                                 const ceremony::EpochRecord& record);
CommandResult<minisign::PublicKey> minisign_key(const Client& client,
                                                const ceremony::EpochRecord& record);
// `option` is --key-name.
CommandResult<std::string> nix_key_name(const Client& client, const ceremony::EpochRecord& record,
                                        const std::string& option);

// Writes roots/NAME.public for a key that was just imported. `text` is empty where its file had
// none of these formats.
CommandResult<Done> keep_public_file(const Client& client, const ceremony::EpochRecord& record,
                                     std::string text);

// All self-signatures that members hold, verified. Fails where fewer than the threshold answer.
CommandResult<openpgp::Certificate> fetch_self_signatures(Client& client,
                                                          const ceremony::EpochRecord& record,
                                                          rpc::Milliseconds timeout);
// openpgp_key(), with those self-signatures.
CommandResult<openpgp::KeyringEntry> certified_key(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   rpc::Milliseconds timeout);

// With the way out. Empty unless the key has expired `ahead_s` from now.
std::string expiry_warning(const std::string& root, const openpgp::KeyringEntry& entry,
                           std::uint64_t ahead_s);
// After signing: warns if the root's OpenPGP key has expired or is revoked. Does nothing for other
// roots.
void warn_of_ended_key(Client& client, const ceremony::EpochRecord& record);

// `root show --format openpgp`, `minisign`, `tauri` or `nix`. `usage` for a root of another
// purpose.
CommandResult<std::string> release_key_text(Client& client, const ceremony::EpochRecord& record,
                                            const std::string& format, const std::string& key_name);

}  // namespace quorate::operations
