// This backend lets people try Quorate without an HSM, by storing keys in files that are encrypted
// under a passphrase. Anyone who has both the disk and the passphrase can recover the shares, so
// the backend always describes itself as "file (not an HSM)".
//
//   DIR/custody.header   "QFC1" ‖ memory in KiB u32 ‖ passes u32 ‖ salt (16) ‖ seal key id (16)
//                        ‖ canary length u32 ‖ canary
//   DIR/keys/KIND-ID     "QFK1" ‖ nonce (24) ‖ key (32) and tag (16), under the passphrase's key
//
// The passphrase's key is Argon2id(passphrase, salt). Each key file holds a random key, and
// destroying the key unlinks the file. An unlinked file can survive for a while on a journaling
// file system or solid-state disk, so reliable destruction requires a token.

#pragma once

#include <filesystem>
#include <memory>

#include "node/custody/backend.h"

namespace quorate::custody::file {

struct Argon2Cost {
  std::uint32_t memory_kib = 256 * 1024;
  std::uint32_t passes = 3;
};

// Creates the header, the seal key and the canary in `directory`, which must exist. `passphrase`
// must not be empty. Fails with `configuration` if the directory already has a header or a `keys`
// folder.
Status initialize(const std::filesystem::path& directory, ByteView passphrase,
                  const Argon2Cost& cost, Entropy& entropy);

// Opens a directory that `initialize()` prepared. Fails with `configuration` (the header is missing
// or damaged), `pin_refused` (the canary does not open with this passphrase), `token_absent`,
// `key_missing` or `io`.
Result<std::unique_ptr<Backend>> open(const std::filesystem::path& directory, ByteView passphrase);

}  // namespace quorate::custody::file
