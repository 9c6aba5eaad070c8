#include "proto/status/root_lifecycle.h"

#include <gmock/gmock.h>

#include "proto/status/metrics.h"
#include "proto/status/page.h"
#include "tests/proto/status/quorum.h"

namespace quorate::status {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// The page of a node whose share is a month old, and due every week.
Overview node_in_state(const std::string& state, std::uint64_t forgotten_epoch = 0) {
  constexpr std::uint64_t now_s = testing::noon_ms / 1000;
  Holder self{"alpha",
              state != "removed",
              "",
              {{"files", "file", {7, 2, {}}, {}, {}}},
              OpenEnum<wire::RootState>::from_text(state)};
  self.lifecycle.not_before = now_s - 30 * 86'400;
  self.lifecycle.forgotten_epoch = forgotten_epoch;
  self.refresh_every_s = 7 * 86'400;
  Overview overview = testing::a_quorum();
  overview.roots = {{"files", "file", 2, 3, std::nullopt, {}, compute_lifecycle(self, now_s)}};
  if (state != "active") overview.roots[0].missing = {{"alpha", state}};
  return overview;
}

TEST(RootLifecycle, OldSharesAreAProblemAndAMetric) {
  const Overview overview = node_in_state("active");
  EXPECT_THAT(problems_of(overview).at(0).message, HasSubstr("shares are 30 days old"));
  EXPECT_THAT(metrics(overview),
              HasSubstr("quorate_root_shares_timestamp_seconds{root=\"files\"} 1764676800"));
  EXPECT_THAT(metrics(overview),
              HasSubstr("quorate_root_refresh_interval_seconds{root=\"files\"} 604800"));
}

TEST(RootLifecycle, RemovedAndRetiredGiveNoAlertAnythingToFireOn) {
  for (const std::string state : {"removed", "retired"}) {
    Overview overview = node_in_state(state);
    EXPECT_TRUE(problems_of(overview).empty()) << state;
    EXPECT_THAT(metrics(overview), Not(HasSubstr("quorate_root_share")));
    overview.roots[0].usable = 0;
    EXPECT_THAT(metrics(overview), Not(HasSubstr("quorate_root_spare_nodes")));
  }
}

TEST(RootLifecycle, AForgottenEpochComesBeforeEverythingElse) {
  Overview overview = node_in_state("rolled_back", 9);
  overview.disk_problem = "the disk is full";
  EXPECT_THAT(problems_of(overview).at(0).message, HasSubstr("DOES NOT REMEMBER"));
  EXPECT_THAT(page(overview), HasSubstr("database: `quorate root repair files --lost alpha`"));
  EXPECT_THAT(metrics(overview), HasSubstr("code=\"forgotten_epoch\",node=\"alpha\"} 1"));
}

}  // namespace
}  // namespace quorate::status
