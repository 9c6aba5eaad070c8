// A reshare signs as well with short coefficients as with long ones, and then gives the dealers'
// shares away. So these tests look at the deals. The lengths are those of docs/protocol/dealing.md.

#include <gtest/gtest.h>

#include "crypto/rsa/resharing.h"
#include "tests/support/planted.h"
#include "tests/support/rsa_vectors.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::rsa {

namespace {

Integer two_to_the(std::size_t exponent) {
  Bytes bytes(exponent / 8 + 1);
  bytes[0] = static_cast<std::uint8_t>(1U << (exponent % 8));
  return Integer(bytes);
}

class RsaReshareHiding : public ::testing::Test {
 protected:
  struct Target {
    std::size_t base_case;
    std::uint16_t threshold;
    std::size_t members;
    std::int64_t factorial;        // D'
    std::size_t coefficient_bits;  // R = B + bits(D') + 1
  };
  // From 2 of 3, whose B is 2,224.
  static constexpr Target three_of_four{0, 3, 4, 24, 2230};

  Dealt base_of(const Target& target) const {
    return testing::rsa_dealt(testing::rsa_vectors()["cases"][target.base_case]);
  }

  // Each has its highest bit set, and is far from both ends of the range.
  std::vector<Integer> draw_coefficients(const Target& target) {
    std::vector<Integer> all;
    while (all.size() + 1 < target.threshold) {
      all.push_back(two_to_the(target.coefficient_bits - 1) +
                    SecretInteger::draw(target.coefficient_bits - 2, entropy).publish());
    }
    return all;
  }

  // What each receiver gets from a dealer with this share, whose random bytes are these a_1, a_2,
  // ...
  std::vector<Integer> received(const Target& target, const Integer& share,
                                const std::vector<Integer>& coefficients) const {
    Change change{base_of(target).sharing, false, target.threshold, target.members};
    change.base.verification_keys[0] =
        Modulus(Integer(change.base.modulus)).power(Integer(change.base.base), share).bytes();
    Bytes drawn;
    for (const Integer& one : coefficients)
      append(drawn, one.bytes((target.coefficient_bits + 7) / 8));
    drawn.resize(drawn.size() + 32 * target.members, 7);  // for the envelopes
    testing::FixedEntropy fixed(drawn);
    const SubDeal dealt = deal_again(change, {}, Share{1, SecretInteger(share.bytes())},
                                     std::vector(target.members, key.public_key), fixed)
                              .value();
    std::vector<Integer> values;
    for (std::uint16_t receiver = 1; receiver <= static_cast<std::uint16_t>(target.members);
         ++receiver)
      values.push_back(
          open_sub_share(change, {{}, 1, receiver}, dealt, key).value().secret.publish());
    return values;
  }

  // Whether a dealer with another share, as far off as another private exponent can put it, could
  // have dealt the same to the receivers 1 and 2, with coefficients that differ by under 2^(R -
  // 165).
  bool two_receivers_learn_nothing() {
    const Dealt base = base_of(three_of_four);
    const Integer share = base.shares[0].secret.publish();
    const Integer off = two_to_the(base.sharing.share_bits - 169) - Integer(1);
    const std::vector<Integer> own = draw_coefficients(three_of_four);
    // 24 (1 - x)(1 - x/2) = 24 - 36x + 12x^2
    const std::vector<Integer> other = {own[0] - off * Integer(36), own[1] + off * Integer(12)};
    EXPECT_LE((off * Integer(36 + 12)).bits(), three_of_four.coefficient_bits - 165);
    const std::vector<Integer> seen = received(three_of_four, share, own);
    const std::vector<Integer> seen_of_other = received(three_of_four, share + off, other);
    EXPECT_FALSE(seen[2] == seen_of_other[2]) << "a threshold of receivers tells them apart";
    return seen[0] == seen_of_other[0] && seen[1] == seen_of_other[1];
  }

  testing::SeededEntropy entropy{1};
  dkg::ReceiveKey key = dkg::ReceiveKey::generate(entropy);
};

TEST_F(RsaReshareHiding, EveryBitOfEveryCoefficientIsRandom) {
  // The last is from 3 of 5, whose B is 2,233.
  for (const Target& target :
       {Target{0, 2, 3, 6, 2228}, three_of_four, Target{4, 4, 7, 5040, 2247}}) {
    const Integer share = base_of(target).shares[0].secret.publish();
    const std::vector<Integer> coefficients = draw_coefficients(target);
    const std::vector<Integer> values = received(target, share, coefficients);
    for (std::size_t place = 0; place < target.members; ++place) {
      Integer expected = share * Integer(target.factorial);
      Integer power(1);
      for (const Integer& coefficient : coefficients) {
        power = power * Integer(static_cast<std::int64_t>(place + 1));
        expected = expected + coefficient * power;
      }
      EXPECT_TRUE(values[place] == expected)
          << "receiver " << place + 1 << " of " << target.members;
    }
  }
}

TEST_F(RsaReshareHiding, FewerThanAThresholdOfReceiversCannotTellTheDealersShare) {
  EXPECT_TRUE(two_receivers_learn_nothing());
}

#if QUORATE_PLANT
TEST_F(RsaReshareHiding, ShortCoefficientsAreFoundOut) {
  const plant::Planted planted(plant::Bug::short_reshare_coefficients);
  EXPECT_FALSE(two_receivers_learn_nothing());
}
#endif

}  // namespace

}  // namespace quorate::rsa
