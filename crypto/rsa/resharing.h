// Replaces the shares of an RSA key without reconstructing the key (docs/protocol/dealing.md).
// Members act as dealers, and send each receiver a "sub-share". In a refresh, every member deals
// zero, and receivers add the sub-shares to their shares. In a reshare, members deal their own
// shares, and receivers interpolate the sub-shares of the t dealers with the lowest indices.
//
//   everyone        `check_change()`, `check_commitments()` on each deal, `next_sharing()`
//   each dealer     `deal_again()`
//   each receiver   `open_sub_share()` on each deal, then `next_share()`

#pragma once

#include <map>
#include <optional>

#include "crypto/rsa/dealing.h"
#include "crypto/rsa/envelope.h"

namespace quorate::rsa {

// The parameters of a refresh or reshare.
struct Change {
  Sharing base;  // the current sharing, which must have passed `check_form()`
  bool is_refresh;
  std::uint16_t threshold;  // the new threshold; 2 <= threshold <= members <= 32
  std::size_t members;
};
// Deals keyed by dealer. A refresh needs one from every member, and a reshare needs at least t.
using SubDeals = std::map<std::uint16_t, SubDeal>;

// Returns W, the maximum length of a sub-share in bits.
std::size_t sub_share_bits(const Change& change);

// Shares are never reduced, so they grow with each change. Fails with `limits` if they could exceed
// twice the length of the modulus, or if this would be over 65,536 refreshes in a row.
Status check_change(const Change& change);

// Returns how many more reshares or repairs `check_change()` is sure to allow, whichever members
// deal, if the threshold and the number of members stay the same.
std::size_t reshares_left(const Sharing& sharing);

// Creates this member's deal. `receivers` holds each receiver's key for this dealer, in index
// order. Fails like `seal()`.
Result<SubDeal> deal_again(const Change& change, const ByteArray<32>& ceremony, const Share& own,
                           const std::vector<dkg::ReceivePublicKey>& receivers, Entropy& entropy);

// Fails with `deal_invalid` unless every commitment is in (0, N) and coprime to N. It does not
// check the number of commitments.
Status check_commitments(const Change& change, const SubDeal& deal);

// Identifies one sub-share within a ceremony.
struct Delivery {
  ByteArray<32> ceremony;
  std::uint16_t dealer;
  std::uint16_t receiver;
};
// Decrypts and verifies a sub-share. Returns nullopt if the dealer cheated: the envelope does not
// decrypt, or the value is too long or does not match the commitments.
//
// Only the size of this one value is checked, which the dealer knows anyway. Refusing an oversized
// sum would give the dealer an oracle that reveals the receiver's share bit by bit.
std::optional<Share> open_sub_share(const Change& change, const Delivery& delivery,
                                    const SubDeal& deal, const dkg::ReceiveKey& key);

// Derives the new public sharing from the deals. It validates the result with `check_sharing()` and
// returns any error, so a new member need not trust `change.base`.
Result<Sharing> next_sharing(const Change& change, const SubDeals& deals);

// Computes a receiver's new share. `received` is keyed by dealer, and must come from the deals
// given to `next_sharing()`. `before` is the old share, which only a refresh uses.
Share next_share(const Change& change, const std::map<std::uint16_t, Share>& received,
                 const SecretInteger& before);

}  // namespace quorate::rsa
