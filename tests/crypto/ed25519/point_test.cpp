#include "crypto/ed25519/point.h"

#include <type_traits>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <sodium.h>

#include "tests/support/known_answers.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::ed25519 {
namespace {

using testing::known_answers;
using testing::SeededEntropy;

static_assert(!std::is_default_constructible_v<Point>);  // there is no identity to start with
static_assert(!std::is_constructible_v<Point, ByteArray<32>>);

const std::string base = "5866666666666666666666666666666666666666666666666666666666666666";
const std::string order_two = "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f";
const std::string order_eight = "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a";

ByteArray<32> sum_of(const std::string& one, const std::string& other) {
  ByteArray<32> sum;
  EXPECT_EQ(crypto_core_ed25519_add(sum.data(), testing::array<32>(one).data(),
                                    testing::array<32>(other).data()),
            0);
  return sum;
}

Point any_point(std::uint64_t seed) {
  SeededEntropy entropy(seed);
  return Point::base_times(SecretScalar::draw(entropy));
}

TEST(Point, ParsesExactlyTheValidEncodings) {
  for (const auto& example : known_answers("frost-ed25519/encodings.json", "points")) {
    const Result<Point> point = Point::parse(testing::bytes(example.at("bytes")));
    ASSERT_EQ(point.has_value(), example.at("valid").get<bool>()) << example.at("what");
    if (point) {
      EXPECT_EQ(testing::hex_of(*point), example.at("bytes"));
    } else {
      EXPECT_EQ(point.error().code, Code::malformed);
    }
  }
}

TEST(Point, HasThirtyTwoBytes) {
  for (const std::size_t size : {0U, 31U, 33U, 64U}) {
    Bytes encoded = testing::bytes(base);
    encoded.resize(size, 0);
    EXPECT_EQ(Point::parse(encoded).error().code, Code::malformed);
  }
}

TEST(Point, OfMixedOrderIsRefused) {
  EXPECT_FALSE(Point::parse(sum_of(base, order_two)).has_value());
  EXPECT_FALSE(Point::parse(sum_of(base, order_eight)).has_value());
}

RC_GTEST_PROP(Point, TimesTheBaseIsOfPrimeOrderAndParsesAgain, (std::uint64_t seed)) {
  const Point point = any_point(seed);
  RC_ASSERT(Point::parse(point.bytes()).value() == point);
  RC_ASSERT(crypto_core_ed25519_is_valid_point(point.bytes().data()) == 1);
  for (const std::string& torsion : {order_two, order_eight}) {
    RC_ASSERT(!Point::parse(sum_of(testing::hex_of(point), torsion)).has_value());
  }
}

// A changed bit gives no encoding, or another point: never the same one twice.
RC_GTEST_PROP(Point, HasOneEncoding, (std::uint64_t seed)) {
  const Point point = any_point(seed);
  for (unsigned bit = 0; bit < 256; ++bit) {
    ByteArray<32> changed = point.bytes();
    changed[bit / 8] ^= static_cast<std::uint8_t>(1U << (bit % 8));
    const Result<Point> other = Point::parse(changed);
    if (!other) continue;  // RC_ASSERT would evaluate both sides of an `||`
    RC_ASSERT(*other != point);
    RC_ASSERT(other->bytes() == changed);
  }
}

TEST(PointDeathTest, ZeroTimesTheBaseIsNoPoint) {
  ByteArray<32> nothing{};
  const SecretScalar zero = SecretScalar::parse(nothing).value();
  EXPECT_DEATH(static_cast<void>(Point::base_times(zero)), "invariant broken");
}

}  // namespace
}  // namespace quorate::ed25519
