// A Unix socket in place of a port.

#include <sys/stat.h>

#include <boost/asio/local/stream_protocol.hpp>

#include "tests/platform/net/running_server.h"
#include "tests/support/temporary_folder.h"

namespace quorate::net {
namespace {

class OnASocket : public RunningServer {
 protected:
  OnASocket() { settings_.socket = folder_ / "socket"; }

  void serve() {
    auto server = Server::open(io_, settings_, echo_);
    ASSERT_TRUE(server) << server.error().message;
    server_ = *std::move(server);
    thread_ = std::thread([this] { io_.run(); });
  }
  Code refusal() {
    boost::asio::io_context io;
    const auto server = Server::open(io, settings_, echo_);
    return server ? Code::internal : server.error().code;
  }
  std::string call(const std::string& text) const {
    boost::asio::io_context io;
    boost::asio::local::stream_protocol::socket socket(io);
    socket.connect(settings_.socket.string());
    boost::asio::write(socket, boost::asio::buffer(text));
    std::string answer;
    boost::system::error_code closed;
    boost::asio::read(socket, boost::asio::dynamic_buffer(answer), closed);
    return answer;
  }

  testing::TemporaryFolder folder_;
  Settings settings_;
};

TEST_F(OnASocket, AnswersOurUserAndOurGroup) {
  const mode_t before = umask(0);
  serve();
  umask(before);
  EXPECT_TRUE(call(last("/page")).ends_with("GET /page? local "));
  struct stat found{};
  ASSERT_EQ(stat(settings_.socket.c_str(), &found), 0);
  EXPECT_EQ(found.st_mode & 0777U, 0660U);
}

TEST_F(OnASocket, TakesThePlaceOfAServerThatIsGoneAndOfNothingElse) {
  serve();
  EXPECT_EQ(refusal(), Code::io);
  EXPECT_TRUE(call(last("/")).ends_with(" local "));
  stop();
  io_.restart();
  serve();
  EXPECT_TRUE(call(last("/")).ends_with(" local "));
  settings_.socket = folder_.write("file", "text");
  EXPECT_EQ(refusal(), Code::io);
  EXPECT_TRUE(std::filesystem::is_regular_file(settings_.socket));
}

// Whoever may write to the folder could answer in its place.
TEST_F(OnASocket, IsNotPutWhereOthersMayWrite) {
  for (const auto others :
       {std::filesystem::perms::others_write, std::filesystem::perms::group_write}) {
    std::filesystem::permissions(folder_.path(), std::filesystem::perms::owner_all | others);
    EXPECT_EQ(refusal(), Code::configuration);
  }
  std::filesystem::permissions(folder_.path(), std::filesystem::perms::owner_all);
  settings_.socket = folder_ / std::string(200, 'x');
  EXPECT_EQ(refusal(), Code::configuration);
}

}  // namespace
}  // namespace quorate::net
