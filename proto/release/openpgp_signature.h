// OpenPGP signatures of version 4, by Ed25519 or RSA (RFC 9580 section 5.2).
//
//   const Draft draft = draft_of(key.root, Type::text, release, time);
//   signature_packet(draft, key, /* the root's signature over */ draft.message)

#pragma once

#include "crypto/ed25519/signing_key.h"
#include "proto/release/openpgp_packet.h"

namespace quorate::openpgp {

enum class Type : std::uint8_t {
  binary = 0x00,
  text = 0x01,
  certification = 0x13,
  direct = 0x1f,
  revocation = 0x20,
  subkey_revocation = 0x28,
  user_id_revocation = 0x30
};

// A signature that lacks only the key's part.
struct Draft {
  Bytes hashed;  // from the version to the end of the signed subpackets
  Bytes
      message;  // Ed25519 signs OpenPGP's digest; RSA hashes by itself, and gets what goes into it
};
// `more`: subpackets behind that of the time. A text is hashed with CR LF.
Draft draft_of(const ssh::PublicKey& root, Type type, ByteView data, std::uint32_t time,
               ByteView more = {});
Packet signature_packet(const Draft& draft, const Key& key, ByteView signature);

// Anybody's signature of version 4, not verified.
struct ParsedSignature {
  Type type{};  // or any other number
  Bytes hashed;
  std::uint32_t time = 0;
  std::uint32_t key_life_s = 0;  // 0: the key does not expire
  std::uint8_t reason = 0;       // of a revocation
  bool is_primary = false;       // of a user id
  Bytes issuer;                  // the key id that it claims
  Bytes value;                   // empty if no root has its algorithm

  // What a root would have signed, if this is a signature over `data`.
  Bytes message(ByteView data) const;
};
// `malformed`.
[[nodiscard]] Result<ParsedSignature> parse_signature(const Packet& packet);

// An RSA signature may lack its leading zeros.
[[nodiscard]] bool is_signed_by(const ssh::PublicKey& root, ByteView message, ByteView signature);

namespace subpacket {
inline constexpr std::uint8_t time = 2, key_life = 9, issuer = 16, primary = 25, key_flags = 27,
                              reason = 29, issuer_fingerprint = 33;
}

}  // namespace quorate::openpgp
