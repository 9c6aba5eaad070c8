#include "node/server/acme_driver.h"

#include <gtest/gtest.h>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <optional>

#include "tests/support/temporary_folder.h"

namespace quorate::server {
namespace {

class ProberSocket : public ::testing::Test {
 protected:
  using Unix = boost::asio::local::stream_protocol;

  void listen() { listener_.emplace(io_, Unix::endpoint(path_)); }
  // The prober's end of a connection, once the probe has come over it.
  Unix::socket probed() {
    prober_->send(7, {1, 2, 3}, std::chrono::hours(1));
    io_.restart();
    io_.poll();
    Unix::socket socket = listener_.value().accept();
    while (socket.available() == 0) io_.run_one();
    Bytes came(7);
    boost::asio::read(socket, boost::asio::buffer(came));
    EXPECT_EQ(came, (Bytes{0, 0, 0, 3, 1, 2, 3}));
    return socket;
  }
  Result<Bytes> told_after(const Bytes& sent) {
    Unix::socket socket = probed();
    boost::asio::write(socket, boost::asio::buffer(sent));
    socket.close();
    return told();
  }
  Result<Bytes> told() {
    io_.run();
    EXPECT_EQ(told_.size(), 1U);
    return std::exchange(told_, {}).at(0);
  }

  testing::TemporaryFolder folder_;
  std::string path_ = (folder_ / "socket").string();
  boost::asio::io_context io_;
  std::optional<Unix::acceptor> listener_;
  std::vector<Result<Bytes>> told_;
  std::unique_ptr<Prober> prober_ =
      Prober::open(io_, path_, [this](std::uint64_t ticket, Result<Bytes> answer) {
        EXPECT_EQ(ticket, 7U);
        told_.push_back(std::move(answer));
      }).value();
};

TEST_F(ProberSocket, CarriesOneProbeAndItsAnswer) {
  listen();
  EXPECT_EQ(told_after({0, 0, 0, 2, 8, 9}).value(), (Bytes{8, 9}));
}

TEST_F(ProberSocket, AnAnswerThatIsCutOffOrTooLongIsNone) {
  listen();
  EXPECT_EQ(told_after({}).error().code, Code::unreachable);
  EXPECT_EQ(told_after({0, 0, 0, 2, 8}).error().code, Code::unreachable);
  EXPECT_EQ(told_after({0, 1, 0, 1}).error().message, "the prober's answer is too long");
}

TEST_F(ProberSocket, ASilentProberIsGivenUp) {
  listen();
  prober_->send(7, {1}, std::chrono::milliseconds(1));
  EXPECT_EQ(told().error().code, Code::expired);
}

TEST_F(ProberSocket, ADroppedProbeIsHungUpOnAndNotToldOf) {
  listen();
  Unix::socket socket = probed();
  prober_->drop(7);
  io_.run();
  EXPECT_TRUE(told_.empty());
  Bytes more(1);
  boost::system::error_code ended;
  socket.read_some(boost::asio::buffer(more), ended);
  EXPECT_EQ(ended, boost::asio::error::eof);
}

TEST_F(ProberSocket, SaysWhetherAnybodyListens) {
  EXPECT_FALSE(prober_->check());
  prober_->send(7, {1}, std::chrono::hours(1));
  EXPECT_EQ(told().error().code, Code::unreachable);
  listen();
  EXPECT_TRUE(prober_->check());
  listener_.reset();  // the file stays
  EXPECT_FALSE(prober_->check());
  EXPECT_EQ(Prober::open(io_, std::string(108, 'a'), {}).error().code, Code::configuration);
}

}  // namespace
}  // namespace quorate::server
