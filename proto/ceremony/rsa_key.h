// The key in the epoch record of an RSA root:
//
//   u8 origin ‖ blob N ‖ blob K ‖ u32 B ‖ u32 refreshes ‖ blob v ‖ list(blob v_i)

#pragma once

#include "crypto/rsa/sharing.h"
#include "proto/ceremony/proposal.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::ceremony {

// How a key that somebody once held whole came to its members.
enum class Origin : std::uint8_t { dealt = 1, imported = 2 };

struct RsaKey {
  Origin origin;
  rsa::Sharing sharing;
  ByteArray<32> root_id;  // follows from the modulus

  std::uint16_t bits() const { return static_cast<std::uint16_t>(8 * sharing.modulus.size()); }
  static RsaKey of(Origin origin, rsa::Sharing sharing);
  friend bool operator==(const RsaKey&, const RsaKey&) = default;
};

inline Origin origin_of(const Proposal& proposal) {
  return proposal.is_imported() ? Origin::imported : Origin::dealt;
}
ByteArray<32> rsa_root_id(ByteView modulus);

// `limits`, unless they are at most 32 and numbered from 1 without a gap.
[[nodiscard]] Status check_rsa_members(const Side& side);

void write_rsa_key(layout::Writer& writer, const RsaKey& key);
// Judges sizes and ranges. Whether the numbers fit each other is judged in the ceremony.
[[nodiscard]] Result<RsaKey> read_rsa_key(layout::Reader& reader, const Side& members);

}  // namespace quorate::ceremony
