// What the ceremony of an RSA root has of its own: docs/protocol-dealing.md. transcript.h calls the
// functions about deals.
//
//   rsa-hello    raw32 ceremony ‖ u16 sender ‖ raw32 receive key ‖ random_hash()
//   rsa-opening  raw32 ceremony ‖ raw32 hellos ‖ u16 sender ‖ raw32 random
//   rsa-deal     raw32 ceremony ‖ raw32 hellos ‖ N ‖ v ‖ v_1 .. v_n ‖ n envelopes

#pragma once

#include "proto/ceremony/transcript.h"
#include "proto/layout/reader.h"
#include "proto/layout/writer.h"

namespace quorate::ceremony {

// A member's part of the dealer's seed. It stands in no certificate, and `fetch` does not give it:
// it helps against a weak generator only while few know it.
struct Opening {
  Id ceremony;
  layout::Hash hellos;
  frost::Identifier sender;
  ByteArray<32> random;
};

layout::Hash random_hash(const Id& ceremony, frost::Identifier sender, const ByteArray<32>& random);
Bytes encode(const Opening& opening);

// Faults: `signature_invalid`; `message_differs` (of another ceremony, or other hellos); `guilty`,
// where it is not what the member's hello promised.
[[nodiscard]] Checked<Opening> check_opening(const Hellos& hellos, const Member& member,
                                             const Signed& message);

void write_rsa_deal(layout::Writer& writer, const RsaDeal& deal);
[[nodiscard]] Result<RsaDeal> read_rsa_deal(layout::Reader& reader, const Proposal& proposal);

// All that can be checked without a share. Fails with `deal_invalid`.
[[nodiscard]] Status check_rsa_deal(const Proposal& proposal, const RsaDeal& deal);

EpochRecord conclude_rsa(const Proposal& proposal, const Deal& deal);

}  // namespace quorate::ceremony
