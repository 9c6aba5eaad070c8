#include "proto/status/overview.h"

#include <gmock/gmock.h>

#include "proto/status/metrics.h"
#include "proto/status/page.h"
#include "tests/proto/status/quorum.h"

namespace quorate::status {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::vector<wire::ReplicaHealth> one_of_two_silent() {
  return {{"a", wire::ReplicaState::serving, "0.2.0", 1000, true},
          {"b", wire::ReplicaState::silent, "0.2.0", 820, false}};
}

TEST(ReplicasInWords, NameTheReleasesOnlyDuringAnUpgrade) {
  std::vector<wire::ReplicaHealth> replicas = one_of_two_silent();
  EXPECT_EQ(format_replicas(replicas), "a serving, b silent for 3 min");
  replicas[0].release = "0.3.0";
  EXPECT_EQ(format_replicas(replicas), "a (0.3.0) serving, b (0.2.0) silent for 3 min");
}

TEST(ReplicasInWords, GiveNoTimeWhereThereIsNoneAndPassOnTheStatesOfLaterReleases) {
  EXPECT_EQ(format_state({"a", wire::ReplicaState::silent, "", 0}, 1000), "silent");
  EXPECT_EQ(format_state({"a", wire::ReplicaState::silent, "", 2000}, 1000), "silent");
  EXPECT_EQ(
      format_state({"a", OpenEnum<wire::ReplicaState>::from_text("draining"), "", 1000}, 1000),
      "draining");
}

TEST(ReplicasInWords, NoneCountsAsServingOnTheWordOfOneThatHasNoDatabase) {
  wire::Health reported{.replicas = one_of_two_silent()};
  EXPECT_TRUE(is_serving(replicas_of(reported).at(0)));
  reported.faults = {{wire::FaultCode::database_unavailable, "", "it is away", true}};
  EXPECT_EQ(format_replicas(replicas_of(reported)), "a unknown, b unknown");
}

TEST(ReplicasInWords, StandOnThePageAndInTheMetricsOfTheirNodeAlone) {
  Overview overview = testing::a_quorum();
  EXPECT_THAT(page(overview), Not(HasSubstr("<dt>replicas")));
  EXPECT_THAT(metrics(overview), Not(HasSubstr("\nquorate_replica_")));

  overview.name = "alpha";
  overview.own.replicas = overview.nodes.front().replicas = one_of_two_silent();
  EXPECT_THAT(page(overview), HasSubstr("a serving, b silent for 3 min"));
  EXPECT_THAT(page(overview), HasSubstr("<dt>answered by</dt><dd>a<"));
  for (const std::string line :
       {R"(quorate_replica_serving{node="alpha",replica="a"} 1)",
        R"(quorate_replica_serving{node="alpha",replica="b"} 0)",
        R"(quorate_replica_info{node="alpha",replica="b",state="silent",release="0.2.0"} 1)",
        R"(quorate_replica_heard_timestamp_seconds{node="alpha",replica="b"} 820)",
        R"(quorate_own_replica_info{node="alpha",replica="a"} 1)"}) {
    EXPECT_THAT(metrics(overview), HasSubstr("\n" + line + "\n"));
  }
  EXPECT_THAT(metrics(overview), Not(HasSubstr(R"(own_replica_info{node="alpha",replica="b")")));
}

TEST(ReplicasInWords, ThePageOfOneThatMayNotServeDoesNotSayThatThereAreNoRoots) {
  Overview overview = testing::a_quorum();
  overview.roots.clear();
  EXPECT_THAT(page(overview), HasSubstr("None yet."));
  overview.nodes.front().ledger.reset();
  overview.nodes.front().faults = {{wire::FaultCode::proofs_missing, "", "it waits", true}};
  EXPECT_THAT(page(overview), Not(HasSubstr("None yet.")));
  EXPECT_THAT(page(overview), HasSubstr("alpha: it waits"));
}

}  // namespace
}  // namespace quorate::status
