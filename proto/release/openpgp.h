// OpenPGP (RFC 9580): packets, signatures and armour.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::openpgp {

// OpenPGP's packets (RFC 9580 section 4), and that of an Ed25519 or RSA key of version 4, which is
// what gpg, apt and rpm read. Not by librnp: it signs only with keys that it holds, and every node
// must build the same bytes. Errors are `malformed`.

enum class Tag : std::uint8_t { signature = 2, key = 6, user_id = 13, subkey = 14, photo = 17 };

struct Packet {
  Tag tag;  // or any other number
  Bytes body;

  friend bool operator==(const Packet&, const Packet&) = default;
};
using Packets = std::vector<Packet>;

Bytes encode(const Packets& packets);
// With headers of the old format or the new.
Result<Packets> parse_packets(ByteView bytes);

// A number as OpenPGP writes it, and reads it: without leading zeros.
Bytes mpi(ByteView number);
Result<ByteView> read_mpi(encoding::Reader& in);

// What follows from a root's algorithm. Nodes pad for RSA with SHA-256, whatever the format.
struct Suite {
  std::uint8_t algorithm;
  std::uint8_t hash;
  std::string_view hash_name;

  friend bool operator==(const Suite&, const Suite&) = default;
};
inline constexpr Suite eddsa_suite{22, 10, "SHA512"};
inline constexpr Suite rsa_suite{1, 8, "SHA256"};
Suite suite_of(const ssh::PublicKey& root);
// The one that a root with this signature's algorithm would use.
Suite suite_of(const Packet& signature);

// 2026-01-01, for every root that was not imported: its fingerprint follows from its public key.
inline constexpr std::uint32_t usual_creation = 1'767'225'600;

struct Key {
  ssh::PublicKey root;  // Ed25519, or RSA with the exponent 65537
  std::uint32_t created = usual_creation;

  Packet packet() const;
  std::string name() const;  // the fingerprint as gpg writes it

  friend bool operator==(const Key&, const Key&) = default;
};
// None for other packets, and for keys of another kind.
std::optional<Key> key_in(const Packet& packet);

// Of the packet of any key of version 4: as it is hashed, and its SHA-1.
Bytes hashed_key(const Packet& key);
ByteArray<20> fingerprint(const Packet& key);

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
  std::uint32_t key_lifetime_s = 0;  // 0: the key does not expire
  std::uint8_t reason = 0;           // of a revocation
  bool is_primary = false;           // of a user id
  Bytes issuer;                      // the key id that it claims
  Bytes value;                       // empty if no root has its algorithm

  // What a root would have signed, if this is a signature over `data`.
  Bytes message(ByteView data) const;
};
// `malformed`.
Result<ParsedSignature> parse_signature(const Packet& packet);

// An RSA signature may lack its leading zeros.
[[nodiscard]] bool is_signed_by(const ssh::PublicKey& root, ByteView message, ByteView signature);

namespace subpacket {

// OpenPGP signatures of version 4, by Ed25519 or RSA (RFC 9580 section 5.2).
//
//   const Draft draft = draft_of(key.root, Type::text, release, time);
//   signature_packet(draft, key, /* the root's signature over */ draft.message)

inline constexpr std::uint8_t time = 2, key_lifetime = 9, issuer = 16, primary = 25, key_flags = 27,
                              reason = 29, issuer_fingerprint = 33;

}  // namespace subpacket

// OpenPGP as text (RFC 9580 sections 6 and 7). Errors are `malformed`.

inline constexpr std::string_view signature_label = "SIGNATURE";
inline constexpr std::string_view key_label = "PUBLIC KEY BLOCK";

std::string armour(std::string_view label, const Packets& packets);
// Binary, or all armours of that label in the text.
Result<Packets> read_packets(std::string_view label, std::string_view file);

// InRelease, for a text that parse_apt() accepts. Its last line feed is signed, so that the same
// packets are Release.gpg. The root's signature is the last, and the others have its hash.
std::string clear_signed(std::string_view text, const Packets& signatures);

// A detached signature, a clear-signed text, or a text with its signature behind it, as git has
// tags.
struct SignedFile {
  std::optional<std::string> text;
  Packets signatures;
};
Result<SignedFile> read_signed(std::string_view file);

}  // namespace quorate::openpgp
