#include "proto/status/metrics.h"

#include <gmock/gmock.h>

#include <cstdio>

#include "tests/proto/status/quorum.h"

namespace quorate::status {
namespace {

using testing::a_quorum;
using testing::noon_ms;

// Prometheus' own opinion of names, units and format.
int judged_by_promtool(const std::string& text) {
  // NOLINTNEXTLINE(cert-env33-c): the tool is the judge
  std::FILE* const tool = ::popen("promtool check metrics", "w");
  if (tool == nullptr) return -1;
  const bool is_written = std::fwrite(text.data(), 1, text.size(), tool) == text.size();
  const int status = ::pclose(tool);
  return is_written ? status : -1;
}

TEST(MetricsBeforePromtool, SatisfyPrometheusOwnLinter) {
  Overview overview = a_quorum();
  overview.tally.count({noon_ms, Outcome::allowed, "", "files"}, 250);
  overview.tally.count({noon_ms, Outcome::refused, "rule_unmet", "files"}, 90);
  overview.roots.push_back({"own", "file", 2, 3, std::nullopt, {}});
  overview.roots.back().lifecycle.reshares_left = 12;
  overview.nodes.front().faults = {{wire::FaultCode::no_profile, "own", "no profile", true}};
  overview.waiting = {{"0123abcd", "a file", noon_ms / 1000 + 60, noon_ms / 1000}};
  overview.connections = Connections{2, 1, 9, 3, 4};
  overview.own = {noon_ms / 1000, {}, {{"lists", 7, 1, 2, 300}}, 4, noon_ms / 1000};
  overview.own.replicas =
      overview.nodes.front().replicas = {{"a", wire::ReplicaState::serving, "0.2.0", 1, true}};
  EXPECT_EQ(judged_by_promtool(metrics(overview)), 0) << metrics(overview);
  EXPECT_NE(judged_by_promtool("quorate_decisions 1 2 3\n"), 0);  // it does judge
}

}  // namespace
}  // namespace quorate::status
