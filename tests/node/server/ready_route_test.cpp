// What a load balancer hears at /ready.

#include "node/server/page_server.h"

#include <gtest/gtest.h>

namespace quorate::node {
namespace {

using For = io::Endpoint::For;

// The status and the body. The page behind it never gets a look at the core.
std::string ready_answer(const std::string& obstacle, For whom, const std::string& host,
                         const std::string& path = "/ready") {
  io::Endpoint page([](const io::Endpoint::OverviewCallback&) {}, whom);
  ReadyRoute route(whom);
  route.start(page, [&] { return obstacle; });
  net::Request request;
  request.method = "GET";
  request.path = path;
  if (!host.empty()) request.headers.emplace("host", host);
  std::string said;
  route.answer(std::move(request), [&](const net::Answer& answer) {
    said = std::to_string(answer.status) + " " + answer.body;
  });
  return said;
}

TEST(ReadyRoute, AnswersWithoutTheCoreAndNeedsNoHost) {
  EXPECT_EQ(ready_answer("", For::loopback, ""), "200 ready\n");
  EXPECT_EQ(ready_answer("proofs_missing", For::loopback, "localhost"), "503 proofs_missing\n");
  EXPECT_EQ(ready_answer("", For::anybody, "alpha.example"), "200 ready\n");
}

TEST(ReadyRoute, ANodeThatIsNotReadyIsStillLive) {
  EXPECT_EQ(ready_answer("custody", For::loopback, "localhost", "/live"), "200 live\n");
  EXPECT_EQ(ready_answer("", For::loopback, "stranger.example", "/live").substr(0, 3), "421");
}

TEST(ReadyRoute, LeavesStrangersAndOtherPathsToThePage) {
  EXPECT_EQ(ready_answer("", For::loopback, "stranger.example").substr(0, 3), "421");
  EXPECT_EQ(ready_answer("", For::loopback, "", "/metrics").substr(0, 3), "421");
  EXPECT_EQ(ready_answer("", For::loopback, "localhost", "/ready/").substr(0, 3), "404");
}

TEST(Readiness, OnlyAFaultThatRefusesForAllRootsIsAnObstacle) {
  Readiness readiness;
  const Readiness::Time now;
  readiness.note({{wire::FaultCode::replica_down, "", "", false},
                  {wire::FaultCode::needs_fresh_list, "tls", "", true}},
                 now);
  EXPECT_EQ(readiness.obstacle(now), "");
  readiness.note({{wire::FaultCode::proofs_missing, "", "", true}}, now);
  EXPECT_EQ(readiness.obstacle(now), "proofs_missing");
}

TEST(Readiness, ACoreThatSaysNothingIsNotReady) {
  Readiness readiness;
  const Readiness::Time now;
  EXPECT_EQ(readiness.obstacle(now), "starting");
  readiness.note({}, now);
  EXPECT_EQ(readiness.obstacle(now + std::chrono::seconds(10)), "");
  EXPECT_EQ(readiness.obstacle(now + std::chrono::seconds(11)), "stalled");
}

}  // namespace
}  // namespace quorate::node
