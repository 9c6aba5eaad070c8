// What sshd is told, by whatever answers where the gateway should be.

#include "client/gateway/server/sshd.h"

#include <gtest/gtest.h>

#include <boost/asio/post.hpp>
#include <thread>

#include "platform/net/server.h"
#include "tests/support/temporary_folder.h"

namespace quorate::gateway {
namespace {

class Gateway final : public net::Service {
 public:
  void answer(net::Request request, Reply reply) override {
    asked = request.path + " " + request.body;
    reply(says);
  }

  http::Answer says;
  std::string asked;
};

class Principals : public ::testing::Test {
 protected:
  // Of `root`, whose certificate somebody shows.
  Result<std::string> when_told(const http::Answer& answer) {
    Gateway gateway;
    gateway.says = answer;
    boost::asio::io_context io;
    net::Settings settings;
    settings.socket = question_.socket;
    const auto server = net::Server::open(io, settings, gateway);
    EXPECT_TRUE(server);
    std::thread thread([&] { io.run(); });
    Result<std::string> lines = principals(question_);
    boost::asio::post(io, [&] { (*server)->stop([&] { io.stop(); }); });
    thread.join();
    EXPECT_EQ(gateway.asked, "/v1/ssh/principals root\nssh-ed25519-cert AAAA\n");
    return lines;
  }

  testing::TemporaryFolder folder_;
  SshdQuestion question_{folder_ / "socket", "root", "ssh-ed25519-cert", "AAAA"};
};

TEST_F(Principals, AreTheUserWhomTheGatewayLetsIn) {
  EXPECT_EQ(when_told({200, "text/plain", "root\n"}), "root\n");
  EXPECT_EQ(when_told({403, "text/plain", "rule_unmet\n"}), "");
  EXPECT_EQ(when_told({403, "text/plain", "root\n"}), "");
}

// sshd lets a certificate in that names any of the lines.
TEST_F(Principals, AreNobodyElseWhoeverAnswers) {
  for (const char* body : {"alice\n", "root\nalice\n", "alice\nroot\n", "root", "root,alice\n"}) {
    EXPECT_EQ(when_told({200, "text/plain", body}), "") << body;
  }
}

TEST_F(Principals, AreNobodyWhereNoGatewayAnswers) {
  EXPECT_FALSE(principals(question_));
  question_.socket = "127.0.0.1:8180";
  EXPECT_EQ(principals(question_).error().code, Code::usage);
}

}  // namespace
}  // namespace quorate::gateway
