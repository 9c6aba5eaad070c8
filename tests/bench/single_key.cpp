// The yardstick for the price of the threshold: a node and its load without FROST. The linker puts
// these in the place of the real functions. All else stays: channel, evidence, policy, token,
// ledger. The one ordinary signature of each request is the one that a node puts around its
// partial. Only for full answers. Nothing that comes of it verifies; never installed.

#include <algorithm>
#include <bit>

#include "crypto/frost/aggregator.h"
#include "node/store/verdicts.h"

namespace quorate::bench {

using ed25519::Point;

namespace {

Point unchecked(ByteView encoding) {
  ByteArray<sizeof(Point)> bytes{};
  std::copy_n(encoding.begin(), 32, bytes.begin());
  return std::bit_cast<Point>(bytes);
}

}  // namespace

// CMakeLists.txt reads the names from here.
// clang-format off
Point base_times(const ed25519::SecretScalar&)
    asm("__wrap__ZN7quorate7ed255195Point10base_timesERKNS0_12SecretScalarE");
Result<std::vector<Point>> parse_all(std::span<const ByteView>)
    asm("__wrap__ZN7quorate7ed255195Point9parse_allESt4spanIKS2_IKhLm18446744073709551615EELm18446744073709551615EE");
void prepare_for_sums(std::span<Point>)
    asm("__wrap__ZN7quorate7ed255195Point16prepare_for_sumsESt4spanIS1_Lm18446744073709551615EE");
bool fits(const frost::Share&, const Point&)
    asm("__wrap__ZN7quorate5frost4fitsERKNS0_5ShareERKNS_7ed255195PointE");
Result<frost::Response> respond(const frost::Share&, frost::NoncePair, const frost::Package&)
    asm("__wrap__ZN7quorate5frost7respondERKNS0_5ShareENS0_9NoncePairERKNS0_7PackageE");
bool are_faultless(std::span<const frost::Response>, const Point&)
    asm("__wrap__ZN7quorate5frost13are_faultlessESt4spanIKNS0_8ResponseELm18446744073709551615EERKNS_7ed255195PointE");
Expected<ed25519::Signature, frost::AggregateFault> aggregate(const std::vector<frost::Partial>&, const frost::Package&,
                                                                  const frost::VerificationShares&)
    asm("__wrap__ZN7quorate5frost9aggregateERKSt6vectorINS0_7PartialESaIS2_EERKNS0_7PackageERKSt3mapINS0_10IdentifierENS_7ed255195PointESt4lessISB_ESaISt4pairIKSB_SD_EEE");
bool check(const frost::Partial&, const frost::Package&, const Point&)
    asm("__wrap__ZN7quorate5frost5checkERKNS0_7PartialERKNS0_7PackageERKNS_7ed255195PointE");
Status spend(store::Verdicts*, std::uint64_t, const ByteArray<32>&)
    asm("__wrap__ZN7quorate5store8Verdicts5spendEmRKSt5arrayIhLm32EE");
// clang-format on

Point base_times(const ed25519::SecretScalar& nonce) { return unchecked(nonce.expose()); }

Result<std::vector<Point>> parse_all(std::span<const ByteView> encoded) {
  std::vector<Point> points;
  std::ranges::transform(encoded, std::back_inserter(points), unchecked);
  return points;
}

void prepare_for_sums(std::span<Point>) {}

bool fits(const frost::Share&, const Point&) { return true; }

// NOLINTNEXTLINE(performance-unnecessary-value-param): as the real one
Result<frost::Response> respond(const frost::Share& share, frost::NoncePair,
                                const frost::Package& package) {
  return frost::Response{{share.holder, ed25519::Scalar::of(1)}, {}, package.group_key(), &package};
}

bool are_faultless(std::span<const frost::Response>, const Point&) { return true; }

Expected<ed25519::Signature, frost::AggregateFault> aggregate(const std::vector<frost::Partial>&,
                                                              const frost::Package&,
                                                              const frost::VerificationShares&) {
  return {};
}

bool check(const frost::Partial&, const frost::Package&, const Point&) { return true; }

Status spend(store::Verdicts*, std::uint64_t, const ByteArray<32>&) { return Done{}; }

}  // namespace quorate::bench
