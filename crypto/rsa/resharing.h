// New shares of the same RSA key, without a dealer who has it: docs/protocol/dealing.md. In a refresh
// every member deals zero, and each adds what it gets to its share. In a reshare members deal their
// shares, and each receiver interpolates what it gets from the first t of them.
//
//   everybody    check_change(); check_commitments() of each deal; next_sharing()
//   a dealer     deal_again()
//   a receiver   open_sub_share() of each deal; next_share()

#pragma once

#include <map>
#include <optional>

#include "crypto/rsa/dealing.h"
#include "crypto/rsa/envelope.h"

namespace quorate::rsa {

struct Change {
  Sharing base;  // has passed check_form()
  bool is_refresh;
  std::uint16_t threshold;  // afterwards; 2 <= threshold <= members <= 32
  std::size_t members;
};
using SubDeals = std::map<std::uint16_t, SubDeal>;  // by dealer: of all, in a reshare of t or more

// W: of what one dealer hands to one receiver.
std::size_t sub_share_bits(const Change& change);

// Shares grow. Fails with `limits` where they could become too long.
Status check_change(const Change& change);

// How many reshares or repairs with the same threshold and as many members check_change() allows at
// least, whoever deals.
std::size_t reshares_left(const Sharing& sharing);

// `receivers`: the key of each for this dealer. Fails as seal() does.
Result<SubDeal> deal_again(const Change& change, const ByteArray<32>& ceremony, const Share& own,
                           const std::vector<dkg::ReceivePublicKey>& receivers, Entropy& entropy);

// Each is a unit. Fails with `deal_invalid`.
Status check_commitments(const Change& change, const SubDeal& deal);

struct Delivery {
  ByteArray<32> ceremony;
  std::uint16_t dealer;
  std::uint16_t receiver;
};
// Nothing where the dealer has cheated. Only this one number's size is judged, which the dealer knows:
// refusals of a sum would tell him a share bit by bit.
std::optional<Share> open_sub_share(const Change& change, const Delivery& delivery,
                                    const SubDeal& deal, const dkg::ReceiveKey& key);

// Fails as check_sharing() does, which it calls: so a newcomer need not believe the base.
Result<Sharing> next_sharing(const Change& change, const SubDeals& deals);

// `received`: by dealer, of the same deals. `before` counts in a refresh alone.
Share next_share(const Change& change, const std::map<std::uint16_t, Share>& received,
                 const SecretInteger& before);

}  // namespace quorate::rsa
