// A root's entry in a keyring, as its users have it: for an imported key with all that gpg gave it, which
// is passed on and not verified.

#pragma once

#include "proto/release/openpgp_certificate.h"

namespace quorate::openpgp {

class KeyringEntry {
 public:
  // The key alone.
  explicit KeyringEntry(const Key& key) : key_(key), packets_{key.packet()} {}
  // Of what `gpg --export` writes, the entry that has this key, as primary or subkey. `malformed`.
  [[nodiscard]] static Result<KeyringEntry> find(std::string_view file, const ByteArray<32>& point);

  const Key& key() const { return key_; }
  bool is_subkey() const { return packets_.front() != key_.packet(); }
  std::string user_id() const;  // the first; empty: nobody can use the key yet
  // By the newest self-signature; 0: never. For warnings.
  std::uint64_t expires() const;
  std::uint64_t certified_at() const { return newest_self_signature().time; }
  std::string text() const;

  // Puts in the self-signatures that it lacks. Not for a subkey.
  void add(const Certificate& certificate);

 private:
  ParsedSignature newest_self_signature() const;

  Key key_;
  Packets packets_;
};

}  // namespace quorate::openpgp
