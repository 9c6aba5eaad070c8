// What a stranger can't make grow, and can't hold up.

#include <gmock/gmock.h>

#include "tests/platform/net/running_server.h"

namespace quorate::net {
namespace {

using std::chrono::milliseconds;
using ::testing::EndsWith;
using ::testing::StartsWith;

std::string post(std::size_t length) {
  return "POST / HTTP/1.1\r\nHost: gw\r\nContent-Length: " + std::to_string(length) + "\r\n\r\n";
}

TEST_F(RunningServer, RefusesABodyOverTheLimitBeforeItIsSent) {
  Limits limits;
  limits.body_bytes = 1000;
  start(limits);
  EXPECT_THAT(Client(server_->port()).call(post(1001)), StartsWith("HTTP/1.1 413 "));
  EXPECT_THAT(Client(server_->port()).call(post(std::size_t{1} << 30)),
              StartsWith("HTTP/1.1 413 "));
  const std::string chunk = "3E9\r\n" + std::string(1001, 'x') + "\r\n0\r\n\r\n";
  EXPECT_THAT(
      Client(server_->port())
          .call("POST / HTTP/1.1\r\nHost: gw\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk),
      StartsWith("HTTP/1.1 413 "));
}

TEST_F(RunningServer, RefusesHeadersOverTheLimit) {
  Limits limits;
  limits.header_bytes = 8192;
  start(limits);
  EXPECT_THAT(Client(server_->port()).call(get("/", "X-Test: " + std::string(9000, 'x') + "\r\n")),
              StartsWith("HTTP/1.1 431 "));
  std::string many;
  for (int i = 0; i < 1000; ++i) many += "X" + std::to_string(i) + ": y\r\n";
  EXPECT_THAT(Client(server_->port()).call(get("/", many)), StartsWith("HTTP/1.1 431 "));
}

// Slow clients: the time is for a whole request, however many bytes come in between.
TEST_F(RunningServer, CutsOffWhoIsSlowerThanTheLimit) {
  Limits limits;
  limits.request = milliseconds(300);
  start(limits);
  Client slow(server_->port());
  slow.write("GET /");
  std::thread drip([&] {
    for (int i = 0; i < 1000 && connections() > 0; ++i) slow.write("x");
  });
  drip.join();
  EXPECT_EQ(slow.read_all(), "");
  Client half(server_->port());
  EXPECT_EQ(half.write(post(10) + "hello").read_all(), "");
}

TEST_F(RunningServer, WaitsForItsServiceBeyondTheLimitAndThenCountsAgain) {
  Limits limits;
  limits.request = milliseconds(300);
  limits.idle = std::chrono::hours(1);
  start(limits);
  Client patient(server_->port());
  patient.write(get("/wait"));
  const auto replies = echo_.take(1);
  EXPECT_EQ(Client(server_->port()).write("GET /").read_all(), "");  // so the limit has passed
  replies.front()({200, "text/plain", "done", {}});
  EXPECT_THAT(patient.read_until("done"), EndsWith("done"));
  patient.write("GET /");
  await_connections(0);
}

TEST_F(RunningServer, ClosesWhatIsIdleForTooLong) {
  Limits limits;
  limits.idle = milliseconds(100);
  start(limits);
  Client silent(server_->port());
  EXPECT_EQ(silent.read_all(), "");
  // On a busy machine the time may be over before the question is sent.
  std::string answer;
  while (answer.empty()) answer = Client(server_->port()).call(get("/"));
  EXPECT_THAT(answer, EndsWith("127.0.0.1 "));
}

TEST_F(RunningServer, ServesPeopleBesideAThousandIdleConnections) {
  Limits limits;
  limits.connections = 1000;
  start(limits);
  std::vector<std::unique_ptr<Client>> idle;
  for (int i = 0; i < 1000; ++i) idle.push_back(std::make_unique<Client>(server_->port()));
  await_connections(1000);
  // The one that has been idle longest makes room.
  Client person(server_->port());
  EXPECT_THAT(person.write(get("/")).read_until("127.0.0.1 "), EndsWith("127.0.0.1 "));
  EXPECT_EQ(idle.front()->read_all(), "");
  EXPECT_EQ(connections(), 1000U);
}

TEST_F(RunningServer, FillsAllFreePlacesInOneTurnAndMakesNoRoomForMore) {
  Limits limits;
  limits.connections = 5;
  ASSERT_NO_FATAL_FAILURE(listen(limits));
  expect_first_turn_to_accept(5);
  run();
}

TEST_F(RunningServer, AnAddressWhoseRequestsNeverEndLosesOneToAnotherAndTakesNoneBack) {
  Limits limits;
  limits.connections = 3;
  limits.request = std::chrono::hours(1);
  start(limits);
  std::vector<std::unique_ptr<Client>> slow;
  for (int i = 0; i < 3; ++i) {
    slow.push_back(std::make_unique<Client>(server_->port(), "127.0.0.2"));
    slow.back()
        ->write("POST / HTTP/1.1\r\nHost: gw\r\nContent-Length: 1\r\nExpect: 100-continue\r\n\r\n")
        .read_until("\r\n\r\n");
  }
  Client person(server_->port());
  ASSERT_THAT(person.write(get("/")).read_until("127.0.0.1 "), EndsWith("127.0.0.1 "));
  EXPECT_EQ(slow.front()->read_all(), "");
  EXPECT_THAT(Client(server_->port(), "127.0.0.2").call(last("/")), StartsWith("HTTP/1.1 503 "));
  EXPECT_THAT(person.call(last("/")), StartsWith("HTTP/1.1 200 "));
}

TEST_F(RunningServer, SaysThatItIsFullWhereNobodyIsIdle) {
  Limits limits;
  limits.connections = 2;
  start(limits);
  Client first(server_->port());
  Client second(server_->port());
  first.write(last("/wait"));
  second.write(last("/wait"));
  const auto replies = echo_.take(2);
  EXPECT_THAT(Client(server_->port()).call(get("/")), StartsWith("HTTP/1.1 503 "));
  for (const auto& reply : replies) reply({200, "text/plain", "done", {}});
  EXPECT_THAT(first.read_all(), EndsWith("done"));
  EXPECT_THAT(second.read_all(), EndsWith("done"));
  await_connections(0);
  EXPECT_THAT(Client(server_->port()).call(last("/")), EndsWith("127.0.0.1 "));
}

}  // namespace
}  // namespace quorate::net
