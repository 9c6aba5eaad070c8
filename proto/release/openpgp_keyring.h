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
  [[nodiscard]] static Result<KeyringEntry> find(std::string_view file, const ssh::PublicKey& root);

  const Key& key() const { return key_; }
  bool is_subkey() const { return packets_.front() != key_.packet(); }
  std::string user_id() const;  // the first; empty: nobody can use the key yet
  // Those that are not revoked. The one that tools take as primary comes first.
  std::vector<std::string> live_user_ids() const;
  // Tools differ in where they look, so this is the earliest end among the live user ids, the primary
  // key and the subkey; 0: never. For warnings.
  std::uint64_t expires() const;
  bool has_direct_end() const;  // in a direct-key signature
  bool has_photo_end() const;   // gpg takes that of a photo if no user id has one
  bool is_revoked() const;
  std::uint64_t certified_at() const;  // the time of the newest self-signature; 0: there is none
  std::string text() const;

  // Puts in the self-signatures that it lacks. Not for a subkey.
  void add(const Certificate& certificate);

 private:
  // The primary key, our subkey, or a user id or photo that is not revoked.
  struct Part {
    const Packet* packet;
    std::optional<ParsedSignature> newest = {};  // self-signature
    std::optional<std::uint32_t> revoked_at = {};
  };
  std::vector<Part> parts() const;
  std::uint64_t earliest_end(Tag tag) const;

  Key key_;
  Packets packets_;
};

}  // namespace quorate::openpgp
