// OpenPGP's packets (RFC 9580 section 4), and that of an Ed25519 or RSA key of version 4, which is what
// gpg, apt and rpm read. Not by librnp: it signs only with keys that it holds, and every node must build the
// same bytes. Errors are `malformed`.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/encoding/reader.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::openpgp {

enum class Tag : std::uint8_t { signature = 2, key = 6, user_id = 13, subkey = 14, photo = 17 };

struct Packet {
  Tag tag;  // or any other number
  Bytes body;

  friend bool operator==(const Packet&, const Packet&) = default;
};
using Packets = std::vector<Packet>;

Bytes encode(const Packets& packets);
// With headers of the old format or the new.
[[nodiscard]] Result<Packets> parse_packets(ByteView bytes);
// Those inside a signature: type and body.
[[nodiscard]] Result<std::vector<std::pair<std::uint8_t, ByteView>>> parse_subpackets(
    ByteView bytes);

// A number as OpenPGP writes it, and reads it: without leading zeros.
Bytes mpi(ByteView number);
[[nodiscard]] Result<ByteView> read_mpi(layout::Reader& in);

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

}  // namespace quorate::openpgp
