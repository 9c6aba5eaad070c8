// RSA roots: what a member signs with its identity key when it answers, and how their shares are
// dealt. docs/protocol/rsa.md.

#pragma once

#include <optional>
#include <string>

#include "crypto/frost/identifier.h"
#include "crypto/rsa/proof.h"
#include "crypto/rsa/resharing.h"
#include "proto/ceremony/transcript.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"

namespace quorate::ceremony {

// What a member of an RSA root signs with its identity key when it answers (docs/protocol/rsa.md):
//
//   context      = raw32 root id ‖ u64 epoch ‖ raw32 request id
//   partial body = context ‖ raw32 document ‖ u16 sender ‖ blob x_i          sign("rsa-partial")
//   proof body   = partial body ‖ raw32 c ‖ blob z                           sign("rsa-proof")

inline constexpr std::size_t rsa_body_limit = 2048;

struct RsaContext {
  ByteArray<32> root_id;
  std::uint64_t epoch;
  encoding::Hash request_id;

  friend bool operator==(const RsaContext&, const RsaContext&) = default;
};

// Either body.
struct RsaBody {
  RsaContext context;
  encoding::Hash document;
  frost::Identifier sender;
  Bytes partial;
  std::optional<rsa::Proof> proof{};

  std::string_view label() const { return proof ? "rsa-proof" : "rsa-partial"; }
};

Bytes proof_context(const RsaContext& context);
Bytes body_bytes(const RsaBody& body);
encoding::Signed sign(const ed25519::SigningKey& identity, const RsaBody& body);

// Judges neither signature nor numbers. Fails with `malformed`, `too_large`, `unknown_participant`.
Result<RsaBody> decode_rsa_body(ByteView bytes);

// What the ceremonies of an RSA root have of their own: docs/protocol/dealing.md.
//
//   rsa-hello    raw32 ceremony ‖ u16 sender ‖ raw32 receive key ‖ random_hash()
//   rsa-opening  raw32 ceremony ‖ raw32 hellos ‖ u16 sender ‖ raw32 random
//   rsa-deal     raw32 ceremony ‖ raw32 hellos ‖ N ‖ v ‖ v_1 .. v_n ‖ n envelopes
//   rsa-refresh  raw32 ceremony ‖ raw32 hellos ‖ u16 sender ‖ C_1 .. C_(t-1) ‖ n envelopes
//
// What a dishonest party can do when a key is dealt:
//
// - The dealer can keep the key, or choose weak primes. It can't deal shares that don't fit, use
//   another threshold, or import another key than the one proposed.
// - The leader can stop the ceremony, or change whatever people did not compare. It can't read
//   shares, or show members different views.
// - t - 1 members can end the ceremony, or block the name by never confirming. They can't learn the
//   key, or choose their random bytes after seeing the others'.
//
// The files of `quorate dealer` are armoured, and have the layout of a certificate without
// confirms. `QUORATE TO DEALER` has the proposal, the hellos, and the openings in place of deals.
// `QUORATE DEALT` has the proposal and the deal. An imported Ed25519 key acts as its own `dealer`
// key, and there are no openings.

// A member's part of the dealer's seed. It stands in no certificate, and `fetch` does not give it:
// it helps against a weak generator only while few know it.
struct Opening {
  Id ceremony;
  encoding::Hash hellos;
  frost::Identifier sender;
  ByteArray<32> random;
};

encoding::Hash random_hash(const Id& ceremony, frost::Identifier sender,
                           const ByteArray<32>& random);
Bytes encode(const Opening& opening);

// Faults: `signature_invalid`; `message_differs` (of another ceremony, or other hellos); `guilty`,
// where it is not what the member's hello promised.
Checked<Opening> check_opening(const Hellos& hellos, const Member& member, const Signed& message);

// Of a refresh or reshare.
rsa::Change rsa_change(const Proposal& proposal);
rsa::SubDeals sub_deals_of(const std::vector<Deal>& deals);
// `limits`: the members, how long shares would become, and whether the certificate fits into a
// message.
Status check_rsa_change(const Proposal& proposal);

// For transcript.cpp, which others call through message.h and transcript.h.
void write_dealt(encoding::Writer& writer, const RsaDeal& deal);
void write_dealt(encoding::Writer& writer, const rsa::SubDeal& deal);
Result<Dealt> read_rsa_deal(encoding::Reader& reader, const Proposal& proposal);
// Fails with `deal_invalid`.
Status check_rsa_deal(const Proposal& proposal, const Deal& deal);
[[nodiscard]] bool deals_right_rsa_share(const Proposal& proposal, const Deal& deal,
                                         frost::Identifier receiver, const dkg::ReceiveKey& key);
// Fails as rsa::next_sharing() does.
Result<EpochRecord> conclude_rsa(const Proposal& proposal, const std::vector<Deal>& deals);

// The two files that are carried to a dealer without a network, and back. Each is an armour around
// the layout of a certificate without confirms:
//
//   QUORATE TO DEALER   proposal, hellos, and of an RSA root the openings in the place of deals
//   QUORATE DEALT       proposal, and the one deal

inline constexpr std::size_t dealer_file_limit = std::size_t{128} * 1024;  // inside the armour

struct ToDealer {
  Proposal proposal;
  std::vector<Signed> messages;  // all hellos, then all openings
};

struct FromDealer {
  Proposal proposal;
  Signed deal;
};

std::string armour(const ToDealer& file);
std::string armour(const FromDealer& file);

// The proposal is checked, and of a deal or an import; the deal is signed by its dealer, and for
// it. Fail with `malformed`, `too_large`, `signature_invalid`, and as check() does.
Result<ToDealer> decode_to_dealer(std::string_view text);
Result<FromDealer> decode_from_dealer(std::string_view text);

}  // namespace quorate::ceremony
