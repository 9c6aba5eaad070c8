// What passes between `quorate` and `quorate-read-key FILE CHOICE [rsa | openpgp-rsa]`, which are
// of one release.
//
// In: nothing, or a passphrase and a line feed. Out: a key or an error, which is `pin_missing`
// where the key is locked and no passphrase came, and `pin_refused` where the wrong one did.

#pragma once

#include "client/keys/key_file.h"
#include "client/keys/passphrase.h"

namespace quorate::keys {

// With its line feed it fits into any pipe, so writing it never waits.
inline constexpr std::size_t passphrase_limit = 2048;

// Without buffers in between, which nobody would wipe. `io`; only the form with a path names the
// file.
Result<Wiped> read_up_to(int file, std::size_t limit);
Result<Wiped> read_up_to(const std::filesystem::path& path, std::size_t limit);
Status write_whole(int file, ByteView bytes);

Status send_answer(int pipe, const Result<Key>& answer);
Result<Key> receive_answer(int pipe);

// With `rsa`: N, e, p and q, in so many bytes each; nothing for an Ed25519 key.
inline constexpr std::size_t rsa_number_size = 2048;
Status send_rsa_answer(int pipe, const Result<Wiped>& numbers);
Result<std::optional<rsa::PrivateKey>> receive_rsa_answer(int pipe);

// With `openpgp-rsa`: the same numbers, and what Key says of its file; nothing for any other key.
struct OpenPgpNumbers {
  Wiped numbers;
  std::string name = {};
  bool holds_other_keys = false;
  std::string public_file = {};
};
Status send_openpgp_answer(int pipe, const Result<OpenPgpNumbers>& answer);
Result<std::optional<OpenPgpRsaKey>> receive_openpgp_answer(int pipe);

// What errno says.
std::string errno_text();

}  // namespace quorate::keys
