#include "tests/platform/net/running_server.h"

#include <gmock/gmock.h>

namespace quorate::net {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

TEST_F(RunningServer, AnswersOneRequestAfterTheOtherOnOneConnection) {
  start();
  Client client(server_->port());
  client.write(get("/a%20b?c=%20") + get("/second"));
  EXPECT_THAT(client.read_until("127.0.0.1 "), EndsWith("GET /a b?c=%20 127.0.0.1 "));
  EXPECT_THAT(client.read_until("127.0.0.1 "), EndsWith("GET /second? 127.0.0.1 "));
  EXPECT_THAT(client.call(last("/third")), EndsWith("GET /third? 127.0.0.1 "));
}

TEST_F(RunningServer, TakesBodiesOfKnownLengthInChunksAndOnDemand) {
  start();
  const std::string post = "POST / HTTP/1.1\r\nHost: gw\r\nConnection: close\r\n";
  EXPECT_THAT(Client(server_->port()).call(post + "Content-Length: 5\r\n\r\nhello"),
              EndsWith("127.0.0.1 hello"));
  EXPECT_THAT(
      Client(server_->port())
          .call(post + "Transfer-Encoding: chunked\r\n\r\n2\r\nhe\r\n3\r\nllo\r\n0\r\n\r\n"),
      EndsWith("127.0.0.1 hello"));
  Client patient(server_->port());
  patient.write(post + "Content-Length: 5\r\nExpect: 100-continue\r\n\r\n");
  EXPECT_THAT(patient.read_until("\r\n\r\n"), StartsWith("HTTP/1.1 100 "));
  EXPECT_THAT(patient.call("hello"), EndsWith("127.0.0.1 hello"));
}

TEST_F(RunningServer, TellsOfHeadersThatCameTwiceAndPassesOverTrailers) {
  start();
  EXPECT_THAT(Client(server_->port())
                  .call("GET / HTTP/1.1\r\nHost: gw\r\nConnection: close\r\nX-Test: 1\r\nx-TEST: "
                        "2\r\nX-Test: 3\r\n\r\n"),
              EndsWith(" twice:x-test"));
  // What a proxy has taken out of the headers must not come in by the back door.
  EXPECT_THAT(Client(server_->port())
                  .call("POST / HTTP/1.1\r\nHost: gw\r\nConnection: close\r\nTransfer-Encoding: "
                        "chunked\r\nTrailer: X-Test\r\n\r\n0\r\nX-Test: 1\r\n\r\n"),
              Not(HasSubstr("x-test:")));
}

TEST_F(RunningServer, SendsNoBodyForHead) {
  start();
  const std::string answer =
      Client(server_->port()).call("HEAD / HTTP/1.1\r\nHost: gw\r\nConnection: close\r\n\r\n");
  EXPECT_THAT(answer, StartsWith("HTTP/1.1 200 OK\r\n"));
  EXPECT_THAT(answer, HasSubstr("Content-Length: 18\r\n"));
  EXPECT_THAT(answer, EndsWith("\r\n\r\n"));
}

TEST_F(RunningServer, RefusesWhatTwoServersCouldReadInTwoWays) {
  start();
  const std::string close = "Connection: close\r\n";
  for (const std::string& request :
       {last("/a/../b"), last("//b"), std::string("GET / HTTP/1.1\r\n" + close + "\r\n"),
        get("/", "Host: other\r\n" + close), std::string("no http at all\r\n\r\n"),
        "POST / HTTP/1.1\r\nHost: gw\r\n" + close +
            "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        "POST / HTTP/1.1\r\nHost: gw\r\n" + close +
            "Content-Length: 5\r\nContent-Length: 6\r\n\r\nhello!"}) {
    EXPECT_THAT(Client(server_->port()).call(request), StartsWith("HTTP/1.1 400 ")) << request;
  }
}

TEST_F(RunningServer, NeverReadsABodyAsASecondRequest) {
  start();
  const std::string post = "POST / HTTP/1.1\r\nHost: gw\r\n";
  const std::string chunked = post + "Transfer-Encoding: chunked\r\n";
  for (const std::string& request : std::vector<std::string>{
           post + "Transfer-Encoding: gzip\r\n\r\n",
           post + "Transfer-Encoding: chunked, gzip\r\n\r\n",
           post + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
           post + "Transfer-Encoding:\r\n\r\n",
           post + "Transfer-Encoding: identity\r\nContent-Length: 0\r\n\r\n",
           post + "Transfer-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
           post + "Transfer-Encoding:\r\n chunked\r\n\r\n0\r\n\r\n",
           post + "Transfer-Encoding : chunked\r\n\r\n0\r\n\r\n",
           post + "Content-Length:\r\n\r\n",
           post + "Content-Length: +0\r\n\r\n",
           post + "Content-Length: 0, 5\r\n\r\n",
           post + "Content-Length: 0,\r\n\r\n",
           post + "Content-Length: 18446744073709551616\r\n\r\n",
           post + "X: 1\nContent-Length: 5\r\n\r\n",
           post + "X: 1\rContent-Length: 5\r\n\r\n",
           chunked + "Content-Length: 5\r\n\r\n0\r\n\r\n",
           chunked + "\r\n1;a=\"\n\"\r\nx\r\n0\r\n\r\n",
           chunked + "\r\n1\r\nxyz0\r\n\r\n",
           chunked + "\r\n10000000000000000\r\n\r\n",
           chunked + "\r\n0x0\r\n\r\n",
           "POST / HTTP/1.0\r\nConnection: keep-alive\r\nTransfer-Encoding: "
           "chunked\r\n\r\n0\r\n\r\n"}) {
    const std::string answer = Client(server_->port()).call(request + last("/smuggled"));
    EXPECT_THAT(answer, ::testing::ContainsRegex("^HTTP/1.1 (400|501) ")) << request;
    EXPECT_THAT(answer, Not(HasSubstr("smuggled"))) << request;
  }
}

TEST_F(RunningServer, DoesWhatRfc9110And9112AskOfAServer) {
  start();
  const auto call = [&](const std::string& request) {
    return Client(server_->port()).call(request);
  };
  EXPECT_THAT(call(last("/")),
              ::testing::ContainsRegex("\r\nDate: ..., .. ... .... ..:..:.. GMT\r\n"));
  EXPECT_THAT(call("\r\n" + last("HTTP://gw:80/a?b")), EndsWith("GET /a?b 127.0.0.1 "));
  EXPECT_THAT(call(last("http://gw?b")), EndsWith("GET /?b 127.0.0.1 "));
  EXPECT_THAT(call(last("/" + std::string(8'192, 'a'))), StartsWith("HTTP/1.1 414 "));
  for (const std::string& request : std::vector<std::string>{
           last("http://me@gw/"), last("http:///a"), "GET / HTTP/1.0\r\nHost: a b\r\n\r\n"})
    EXPECT_THAT(call(request), StartsWith("HTTP/1.1 400 ")) << request;
  EXPECT_THAT(call("HEAD /a/../b HTTP/1.0\r\n\r\n"), EndsWith("\r\n\r\n"));
  const std::string rest =
      "\r\nHost: gw\r\nConnection: close\r\nContent-Length: 1\r\nExpect: 100-Continue\r\n\r\nx";
  EXPECT_THAT(call("POST / HTTP/1.1" + rest), StartsWith("HTTP/1.1 100 "));
  EXPECT_THAT(call("POST / HTTP/1.0" + rest), StartsWith("HTTP/1.1 200 "));
}

TEST_F(RunningServer, LetsNoTextBecomeAHeader) {
  start();
  const std::string answer = Client(server_->port()).call(last("/split"));
  EXPECT_THAT(answer, StartsWith("HTTP/1.1 500 "));
  EXPECT_THAT(answer, Not(HasSubstr("Evil")));
}

TEST_F(RunningServer, AnswersWhereItsServiceForgotTo) {
  start();
  EXPECT_THAT(Client(server_->port()).call(last("/never")), StartsWith("HTTP/1.1 500 "));
}

TEST_F(RunningServer, AnswersWhatIsInFlightBeforeItStops) {
  start();
  Client idle(server_->port());
  Client client(server_->port());
  client.write(get("/wait"));
  const auto replies = echo_.take(1);
  std::promise<void> stopped;
  boost::asio::post(io_, [&] { server_->stop([&] { stopped.set_value(); }); });
  EXPECT_EQ(idle.read_all(), "");
  replies.front()({200, "text/plain", "at last", {}});
  EXPECT_THAT(client.read_all(), EndsWith("at last"));
  stopped.get_future().wait();
  io_.stop();
  thread_.join();
  server_.reset();
}

TEST_F(RunningServer, StopsThoughSomebodyIsNeverAnswered) {
  start();
  Client client(server_->port());
  client.write(get("/wait"));
  const auto replies = echo_.take(1);
  stop();
  EXPECT_EQ(client.read_all(), "");
}

TEST_F(RunningServer, SaysWhereItCannotListen) {
  start();
  boost::asio::io_context io;
  const auto second =
      Server::open(io, {{boost::asio::ip::address_v4::loopback(), server_->port()}}, echo_);
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Code::io);
}

}  // namespace
}  // namespace quorate::net
