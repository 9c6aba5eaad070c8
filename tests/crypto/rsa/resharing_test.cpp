#include <gtest/gtest.h>

#include "crypto/rsa/partial.h"
#include "crypto/rsa/resharing.h"
#include "tests/support/rsa_vectors.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::rsa {

namespace {

class RsaResharing : public ::testing::Test {
 protected:
  SubDeal deal_of(const Change& change, const Share& share, Entropy& source) const {
    return deal_again(change, {}, share, std::vector(change.members, key.public_key), source)
        .value();
  }
  Dealt receive(const Change& change, const Dealt& before, const SubDeals& deals) const {
    Dealt after{next_sharing(change, deals).value(), {}};
    while (after.shares.size() < change.members) {
      const auto holder = static_cast<std::uint16_t>(after.shares.size() + 1);
      std::map<std::uint16_t, Share> received;
      for (const auto& [dealer, deal] : deals)
        received.emplace(dealer, open_sub_share(change, {{}, dealer, holder}, deal, key).value());
      after.shares.push_back(
          next_share(change, received, before.shares[change.is_refresh ? holder - 1U : 0].secret));
      EXPECT_TRUE(check_stored_share(after.sharing, after.shares.back()));
    }
    return after;
  }
  // By the last members.
  Result<Bytes> signature_of(const Dealt& dealt) {
    const Padded message = Padded::pkcs1(dealt.sharing, bytes_of("message"));
    Partials partials;
    for (const Share& share : std::span(dealt.shares).last(dealt.sharing.threshold))
      partials.emplace(share.holder, sign_partial(dealt.sharing, share, message, entropy).value());
    return combine(dealt.sharing, message, partials);
  }

  const nlohmann::json& cases = testing::rsa_vectors()["cases"];
  testing::SeededEntropy entropy{1};
  dkg::ReceiveKey key = dkg::ReceiveKey::generate(entropy);
};

TEST_F(RsaResharing, RefreshesGiveTheKnownNumbers) {
  for (const std::size_t index : {1U, 3U}) {
    const nlohmann::json& known = cases[index];
    const Dealt before = testing::rsa_dealt(cases[index - 1]);
    const Change change{before.sharing, true, known["t"], known["n"]};
    EXPECT_EQ(sub_share_bits(change), known["W"]);
    SubDeals deals;
    for (const Share& share : before.shares) {
      const nlohmann::json& dealt = known["deals"][std::to_string(share.holder)];
      Bytes drawn;
      for (const auto& one : dealt["coefficients"])
        append(drawn, testing::integer(one).bytes((known["R"].get<std::size_t>() + 7) / 8));
      drawn.resize(drawn.size() + 32 * change.members, 7);
      testing::FixedEntropy fixed(drawn);
      deals[share.holder] = deal_of(change, share, fixed);
      EXPECT_EQ(deals[share.holder].commitments.back(),
                testing::integer(dealt["commitments"].back()).bytes(256));
    }
    const Dealt after = receive(change, before, deals);
    Dealt expected = testing::rsa_dealt(known);
    expected.sharing.refreshes = 1;
    EXPECT_TRUE(after.sharing == expected.sharing);
    for (std::size_t i = 0; i < change.members; ++i)
      EXPECT_EQ(after.shares[i].secret.publish().bytes(),
                expected.shares[i].secret.publish().bytes());
  }
}

TEST_F(RsaResharing, EveryEpochGivesTheSameSignatureAndOldSharesFitNoMore) {
  Dealt now = deal(testing::rsa_key("imported"), 2, 3, entropy).value();
  const Bytes signature = signature_of(now).value();
  const std::vector<std::tuple<std::vector<std::uint16_t>, std::uint16_t, std::size_t>> steps = {
      {{1, 3}, 4, 7}, {{2, 4, 5, 6, 7}, 3, 4}, {{1, 2, 4}, 2, 2}, {{1, 2}, 2, 3}};
  for (const auto& [dealers, threshold, members] : steps) {
    const Change change{now.sharing, false, threshold, members};
    ASSERT_TRUE(check_change(change));
    SubDeals deals;
    for (const std::uint16_t dealer : dealers)
      deals[dealer] = deal_of(change, now.shares[dealer - 1U], entropy);
    Dealt next = receive(change, now, deals);
    EXPECT_EQ(signature_of(next).value(), signature);
    EXPECT_FALSE(check_stored_share(next.sharing, now.shares[0]));
    now = std::move(next);
  }
}

TEST(RsaResharesLeft, CountDownToWhereAReshareIsRefused) {
  Sharing sharing{Bytes(256, 0xff), {6}, 2200, 0, 2, {}, std::vector<Bytes>(3)};
  std::size_t before = reshares_left(sharing);
  EXPECT_GT(before, 100U);
  EXPECT_LE(before, 124U);  // what chained reshares of 2 of 3 reach at 2048 bits
  for (; sharing.share_bits <= 4096; sharing.share_bits += 79) {
    const std::size_t left = reshares_left(sharing);
    EXPECT_LE(left, before);
    EXPECT_EQ(left > 0, check_change({sharing, false, 2, 3}).has_value());
    before = left;
  }
  EXPECT_EQ(before, 0U);
}

TEST_F(RsaResharing, WhatIsNotTheDealersShareOrTooLongIsRefused) {
  const Dealt dealt = testing::rsa_dealt(cases[0]);
  const Change change{dealt.sharing, false, 2, 3};
  SubDeal deal = deal_of(change, dealt.shares[0], entropy);
  EXPECT_TRUE(open_sub_share(change, {{}, 1, 3}, deal, key));
  EXPECT_FALSE(open_sub_share(change, {{}, 2, 3}, deal, key));
  Change longer = change;
  longer.base.share_bits += 1;  // the envelopes keep their size, and the commitments fit
  testing::FixedEntropy ones(Bytes(1000, 0xff));
  SubDeal oversized = deal_of(longer, dealt.shares[0], ones);
  Change shorter = change;
  shorter.base.share_bits -= 2;
  ASSERT_EQ(oversized.envelopes[2].size(), envelope_size(sub_share_bits(shorter)));
  EXPECT_FALSE(open_sub_share(shorter, {{}, 1, 3}, oversized, key));

  EXPECT_TRUE(check_commitments(change, deal));
  deal.commitments[0] = Bytes(256);
  EXPECT_FALSE(check_commitments(change, deal));
  longer.base.share_bits = 4090;
  EXPECT_EQ(check_change(longer).error().code, Code::limits);
}

}  // namespace

}  // namespace quorate::rsa
