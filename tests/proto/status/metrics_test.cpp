#include "proto/status/metrics.h"

#include <gmock/gmock.h>

#include <cstdlib>

#include "tests/proto/status/quorum.h"

namespace quorate::status {
namespace {

using testing::a_quorum;
using ::testing::HasSubstr;
using testing::noon_ms;
using ::testing::Not;

TEST(Metrics, SayWhatAlertsAskFor) {
  Overview overview = a_quorum();
  overview.tally.count({noon_ms, Outcome::refused, "rule_unmet", "files"}, 90);
  overview.roots.front().usable = 1;
  overview.nodes.front().is_reachable = false;
  overview.nodes.back().is_rewritten = true;
  overview.validations[{"dns-01", "dns_failed"}] = 4;
  const std::string text = metrics(overview);
  EXPECT_THAT(text,
              HasSubstr("\nquorate_acme_looks_total{method=\"dns-01\",code=\"dns_failed\"} 4\n"));
  EXPECT_THAT(text, HasSubstr("\nquorate_root_spare_nodes{root=\"files\"} -1\n"));
  EXPECT_THAT(text, HasSubstr("\nquorate_node_up{node=\"alpha\"} 0\n"));
  EXPECT_THAT(text, Not(HasSubstr("\nquorate_custody_ready{node=\"alpha\"}")));  // nobody knows
  EXPECT_THAT(text, HasSubstr("\nquorate_ledger_rewritten{node=\"charlie\"} 1\n"));
  EXPECT_THAT(text,
              HasSubstr("\nquorate_decisions_total{outcome=\"refused\",code=\"rule_unmet\"} 1\n"));
  EXPECT_THAT(text, HasSubstr("\nquorate_decision_duration_seconds_bucket{le=\"0.0001\"} 1\n"));
}

}  // namespace
}  // namespace quorate::status
