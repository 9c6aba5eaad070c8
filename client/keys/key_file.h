// The Ed25519 private key in a file of OpenSSH, PKCS#8, OpenPGP, minisign (or Tauri) or Nix, and
// the RSA key of a CA or of OpenPGP.
//
//   QUORATE_TRY(const keys::Key key, keys::read_key_file({.file = "release_key"}));
//
// This process never sees the file. ../libexec/quorate/quorate-read-key, seen from the folder of
// the running program, reads it, hands the seed over through a pipe, and ends.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"
#include "crypto/ed25519/point.h"
#include "crypto/rsa/private_key.h"

namespace quorate::keys {

// Of a file, in bytes. An OpenPGP key may carry photos and years of signatures.
inline constexpr std::size_t size_limit = std::size_t{4} << 20;

struct Key {
  SecretBytes<32> seed;  // RFC 8032 section 5.1.5
  // Of the seed, and the same as stands in the file. Only PKCS#8 of version 1 has none to compare.
  ed25519::Point public_key;
  std::string format;  // "OpenSSH", "PKCS#8", "OpenPGP", "minisign", "Nix"
  // As its own tool names it: OpenPGP's fingerprint, minisign's id, Nix's name; else empty.
  // Printable.
  std::string name;
  bool holds_other_keys = false;  // secret ones, which destroying the file would lose
  // The public key's file as that tool writes it: of OpenPGP, minisign and Nix.
  std::string public_file = {};
};

struct Source {
  std::filesystem::path file;
  // --passphrase-file: its first line, read only if the key is locked. Without it the terminal is
  // asked, without echo, up to three times.
  std::optional<std::filesystem::path> passphrase_file = {};
  // --subkey: which key of an OpenPGP file, by fingerprint or long id. Needed where several can
  // sign.
  std::string choice = {};
};

// Remembers nothing: a second call asks for the passphrase again. Messages name the file, the cause
// and the way out.
//   `usage`        a passphrase or a choice is missing or wrong
//   `malformed`    no Ed25519 private key, or a damaged one
//   `too_large`    the file, or what it would cost to unlock
//   `io`           no regular file that can be read
//   `tool_failed`  quorate-read-key is missing, or died
Result<Key> read_key_file(const Source& source);

// The same for PKCS#1 or PKCS#8, as PEM or DER, encrypted or not. Nothing where the file holds a
// key that read_key_file() takes. Fails also as rsa::PrivateKey::from() does.
Result<std::optional<rsa::PrivateKey>> read_rsa(const Source& source);

// The fields are those of Key.
struct OpenPgpRsaKey {
  rsa::PrivateKey secret;
  std::string name;
  bool holds_other_keys;
  std::string public_file;
};
// The same for an OpenPGP export. Nothing for a key of another format or algorithm, whose
// passphrase is not asked for.
Result<std::optional<OpenPgpRsaKey>> read_openpgp_rsa(const Source& source);

// The end of a key file. Out of reach are copies, backups, agents, and the old blocks of a flash
// disk or of a file system that copies on write.

struct Destroyed {
  std::filesystem::path file;     // where it was, symbolic links followed
  std::uint64_t other_links = 0;  // hard links that stay, and now hold zeros
};

// Overwrites with zeros, syncs, removes, syncs the folder; a read-only file of our own too. Of a
// symbolic link, the target and then the link. Does not look whether there is a key inside, but
// leaves alone what is no regular file or too large for a key file. `io`: the message says how far
// it came, and it may be called again.
Result<Destroyed> destroy_key_file(const std::filesystem::path& path);

// Whether it is as a crash between overwriting and removing leaves it: zeros, at least one.
bool is_overwritten(const std::filesystem::path& path);

}  // namespace quorate::keys
