#include "proto/status/overview.h"

#include <gmock/gmock.h>

#include "proto/status/metrics.h"
#include "proto/status/page.h"
#include "tests/proto/status/quorum.h"

namespace quorate::status {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::vector<std::string> codes_at(const wire::Health& reported, std::uint64_t now_s) {
  std::vector<std::string> codes;
  for (const wire::HealthFault& fault : faults_of(reported, now_s))
    codes.push_back(fault.code.text());
  return codes;
}

TEST(Faults, AListWarnsWhenItIsAheadInItsLastQuarterOrOverdue) {
  const wire::Health reported{0, {}, {{"lists", 7, 1000, 5000, 300}}};
  EXPECT_THAT(codes_at(reported, 879), ElementsAre("list_ahead"));
  EXPECT_THAT(codes_at(reported, 880), IsEmpty());
  EXPECT_THAT(codes_at(reported, 3999), IsEmpty());
  EXPECT_THAT(codes_at(reported, 4000), ElementsAre("list_ends"));
  EXPECT_THAT(codes_at(reported, 5000), ElementsAre("list_overdue"));
}

TEST(Faults, AListWarnsAbove512KiB) {
  wire::Health reported{0, {}, {{"lists", 7, 1000, 5000, 524'288}}};
  EXPECT_THAT(codes_at(reported, 1000), IsEmpty());
  ++reported.lists[0].bytes;
  EXPECT_THAT(codes_at(reported, 1000), ElementsAre("list_large"));
}

TEST(Faults, ABundleWarnsFourteenDaysBeforeItExpires) {
  constexpr std::uint64_t day_s = 86'400;
  const wire::Health reported{0, {}, {}, 4, 90 * day_s};
  EXPECT_THAT(codes_at(reported, 76 * day_s - 1), IsEmpty());
  EXPECT_THAT(codes_at(reported, 76 * day_s), ElementsAre("bundle_ends"));
  EXPECT_THAT(codes_at(reported, 90 * day_s), ElementsAre("bundle_expired"));
  EXPECT_THAT(codes_at({}, 90 * day_s), IsEmpty());
}

TEST(Faults, TheCauseStandsFirstAndOnceWithAllItsNodes) {
  Overview overview = testing::a_quorum();
  overview.roots[0].usable = 1;
  overview.nodes[0].faults =
      overview.nodes[2].faults = {{wire::FaultCode::disk_unwritable, "", "its disk is full", true}};
  const std::vector<Problem> found = problems_of(overview);
  ASSERT_EQ(found.size(), 2u);
  EXPECT_EQ(found[0].message, "alpha, charlie: its disk is full");
  EXPECT_THAT(page(overview), HasSubstr("<li class=\"bad\">alpha, charlie: its disk is full"));
  EXPECT_THAT(metrics(overview), HasSubstr("{node=\"charlie\",code=\"disk_unwritable\""));
}

}  // namespace
}  // namespace quorate::status
