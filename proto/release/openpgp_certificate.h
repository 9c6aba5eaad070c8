// What a root says of itself in OpenPGP: its key, revocations, user ids, and every self-signature
// that it ever made. None is dropped: sqv refuses documents that are older than the oldest it
// finds.

#pragma once

#include <map>

#include "proto/release/openpgp.h"

namespace quorate::openpgp {

inline constexpr std::string_view certificate_type = "application/pgp-keys";
inline constexpr std::size_t user_id_limit = 2048;  // as in gpg
inline constexpr std::size_t plain_user_id_limit = 255;
inline constexpr std::size_t certificate_limit =
    std::size_t{64} * 1024;  // some 500 signatures, or 110 of RSA-4096

enum class Revoked : std::uint8_t { no = 0, superseded = 1, compromised = 2, retired = 3 };
std::string_view name(Revoked reason);

// Times are unix seconds. A revocation has neither `expires` nor a user id. Any other without a
// user id is a direct-key signature, where some tools keep the key's end.
struct SelfSignature {
  std::uint64_t time = 0;
  Revoked revoked = Revoked::no;
  std::uint64_t created = usual_creation;  // the key's
  std::uint64_t expires = 0;               // 0: never
  std::string user_id = {};                // any bytes: an imported key has what it has
  bool is_primary = false;

  // A revocation, or for a short user id of printable ASCII that is not marked as primary.
  bool is_plain() const;

  friend auto operator<=>(const SelfSignature&, const SelfSignature&) = default;
};
// `malformed`.
Status check_form(const SelfSignature& self);
// `validity_not_allowed`, for one that is asked for at that time.
Status check_times(const SelfSignature& self, std::uint64_t requested_s);
Draft draft_of(const SelfSignature& self, const ssh::PublicKey& root);

using SelfSignatures = std::map<SelfSignature, Bytes>;  // the oldest first

struct Certificate {
  Key key;
  SelfSignatures signatures = {};

  std::string user_id() const;  // the first; empty: it has none
  Packets packets() const;
  // `field_not_allowed` for another `created` than it has.
  Status check_created(std::uint64_t created) const;
  // The same, and for a user id that it lacks while it has others.
  Status check_fits(const SelfSignature& self) const;
  // Takes what the other has besides. Fails as check_created(), and is unchanged then.
  Status merge(const Certificate& other);
};

// Exactly what packets() gives for a certificate of this key, with signatures that hold: else
// `malformed`, `too_large` or `signature_invalid`.
Result<Certificate> verify_certificate(ByteView bytes, const ssh::PublicKey& root);

// A root's entry in a keyring, as its users have it: for an imported key with all that gpg gave it,
// which is passed on and not verified.

class KeyringEntry {
 public:
  // The key alone.
  explicit KeyringEntry(const Key& key) : key_(key), packets_{key.packet()} {}
  // Of what `gpg --export` writes, the entry that has this key, as primary or subkey. `malformed`.
  static Result<KeyringEntry> find(std::string_view file, const ssh::PublicKey& root);

  const Key& key() const { return key_; }
  bool is_subkey() const { return packets_.front() != key_.packet(); }
  std::string user_id() const;  // the first; empty: nobody can use the key yet
  // Those that are not revoked. The one that tools take as primary comes first.
  std::vector<std::string> live_user_ids() const;
  // Tools differ in where they look, so this is the earliest end among the live user ids, the
  // primary key and the subkey; 0: never. For warnings.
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
