// Seeded. script/sim-full repeats them under other seeds, with --gtest_shuffle --gtest_repeat.

#include <gtest/gtest.h>
#include <openssl/bn.h>

#include "crypto/base/owned.h"
#include "tests/crypto/vartime/against_libsodium.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::testing {

namespace {

class VartimeCurve : public ::testing::Test {
 protected:
  static constexpr int cases = 1000;

  // Half of the time with limbs near 0, 2^63 and 2^64, where carries are.
  Bytes32 number() {
    const std::uint64_t style = entropy_.number() % 8;
    vartime::Element out{};
    for (std::uint64_t& limb : out.limb) {
      const std::uint64_t any = entropy_.number();
      const std::array<std::uint64_t, 8> near = {
          0, 0, UINT64_MAX, UINT64_MAX, UINT64_MAX / 2, any % 40, ~(any % 40), any};
      limb = style < 4 ? any : near[any >> 61];
      if (style >= 6 && &limb != out.limb) limb = style == 6 ? 0 : UINT64_MAX;
    }
    return std::bit_cast<Bytes32>(out);
  }
  Bytes two_numbers_and(std::size_t bytes) {
    Bytes out(64 + bytes);
    entropy_.fill(out);
    std::ranges::copy(number(), out.begin());
    std::ranges::copy(number(), out.begin() + 32);
    return out;
  }

  SeededEntropy entropy_{
      GTEST_FLAG_GET(shuffle)
          ? static_cast<std::uint64_t>(::testing::UnitTest::GetInstance()->random_seed())
          : 0};
  const std::array<const vartime::Curve*, 2> curves_ = {&vartime::portable_curve(),
                                                        &vartime::fastest_curve()};
};

TEST_F(VartimeCurve, TheFieldIsOpenSsls) {
  using Big = Owned<BIGNUM, BN_free>;
  const auto big = [](const Bytes32& bytes) { return Big(BN_lebin2bn(bytes.data(), 32, nullptr)); };
  const Owned<BN_CTX, BN_CTX_free> scratch(BN_CTX_new());
  const Big p = big(*from_hex_exactly<32>("ed" + std::string(60, 'f') + "7f"));
  const Bytes32 exponent = *from_hex_exactly<32>("fd" + std::string(60, 'f') + "0f");
  const auto expected = [&](auto operation, const Bytes32& a, const Bytes32& b) {
    const Big result(BN_new());
    Bytes32 out{};
    EXPECT_EQ(operation(result.get(), big(a).get(), big(b).get(), p.get(), scratch.get()), 1);
    BN_bn2lebinpad(result.get(), out.data(), 32);
    return out;
  };
  for (int i = 0; i < 4 * cases; ++i) {
    const Bytes32 a = number();
    const Bytes32 b = number();
    const std::array theirs = {expected(BN_mod_add, a, b), expected(BN_mod_sub, a, b),
                               expected(BN_mod_mul, a, b), expected(BN_mod_mul, a, a),
                               expected(BN_mod_exp, a, exponent)};
    for (const vartime::Curve* curve : curves_) {
      const auto ours = curve->field_operations(vartime::number_in(a), vartime::number_in(b));
      for (std::size_t k = 0; k < ours.size(); ++k)
        ASSERT_EQ(canonical(ours[k]), theirs[k]) << k << " " << to_hex(a) << " " << to_hex(b);
    }
  }
}

TEST_F(VartimeCurve, TakesThePointsThatLibsodiumTakes) {
  std::vector<Bytes32> all;
  for (unsigned i = 0; i < cases; ++i) all.push_back(i < 8 ? sodium_point({}, i) : number());
  for (Bytes32& encoding : all) {
    for (int sign = 0; sign < 2; ++sign) {
      encoding[31] ^= 0x80;
      for (const vartime::Curve* curve : curves_)
        ASSERT_TRUE(decodes_alike(*curve, encoding)) << to_hex(encoding);
    }
  }
}

TEST_F(VartimeCurve, SumsAreLibsodiumsWhateverTheOrderOfThePoints) {
  for (int i = 0; i < cases / 5; ++i) {
    Bytes input;
    for (int terms = i % 8; terms > 0; --terms) append(input, two_numbers_and(1));
    for (const vartime::Curve* curve : curves_)
      ASSERT_TRUE(sums_alike(*curve, input)) << to_hex(input);
  }
}

TEST_F(VartimeCurve, VerdictsAreLibsodiumsAlsoWithTorsionAndWithTables) {
  int taken = 0;
  for (int i = 0; i < cases / 2; ++i) {
    const Bytes input = two_numbers_and(3);
    const std::optional<bool> holds = verifies_alike(input);
    ASSERT_TRUE(holds.has_value()) << to_hex(input);
    taken += *holds ? 1 : 0;
  }
  EXPECT_GT(taken, 0);
}

}  // namespace

}  // namespace quorate::testing
