// OpenPGP signatures of version 4, by Ed25519 and SHA-512 (RFC 9580 section 5.2).
//
//   const Draft draft = draft_of(Type::text, release, time);
//   signature_packet(draft, key, /* Ed25519 over */ draft.digest)

#pragma once

#include "crypto/ed25519/signing_key.h"
#include "proto/release/openpgp_packet.h"

namespace quorate::openpgp {

enum class Type : std::uint8_t {
  binary = 0x00,
  text = 0x01,
  certification = 0x13,
  revocation = 0x20
};

// A signature that lacks only the key's part.
struct Draft {
  Bytes hashed;  // from the version to the end of the signed subpackets
  ByteArray<64> digest;
};
// `more`: subpackets behind that of the time. A text is hashed with CR LF.
Draft draft_of(Type type, ByteView data, std::uint32_t time, ByteView more = {});
Packet signature_packet(const Draft& draft, const Key& key, const ed25519::Signature& signature);

// Anybody's signature of version 4, not verified.
struct ParsedSignature {
  Type type{};  // or any other number
  Bytes hashed;
  std::uint32_t time = 0;
  std::uint32_t key_life_s = 0;  // 0: the key does not expire
  std::uint8_t reason = 0;       // of a revocation
  Bytes issuer;                  // the key id that it claims
  std::optional<ed25519::Signature> ed25519;

  // What a root would have signed, if this is a signature over `data`.
  ByteArray<64> digest(ByteView data) const;
};
// `malformed`.
[[nodiscard]] Result<ParsedSignature> parse_signature(const Packet& packet);

namespace subpacket {
inline constexpr std::uint8_t time = 2, key_life = 9, issuer = 16, key_flags = 27, reason = 29,
                              issuer_fingerprint = 33;
}

}  // namespace quorate::openpgp
