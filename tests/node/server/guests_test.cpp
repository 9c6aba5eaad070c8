// Strangers and guests take no client's place. Every deadline of the server is an hour here, so a
// client that is served has not waited for a stranger to go, however slow the machine is.

#include <gtest/gtest.h>
#include <sys/resource.h>

#include "tests/node/server/running_server.h"

namespace quorate::server {
namespace {

constexpr std::size_t crowd = 1'000;

class ServerAmongStrangers : public RunningServer {
 protected:
  void SetUp() override {
    settings_.deadlines.handshake = std::chrono::hours(1);
    settings_.deadlines.idle = std::chrono::hours(1);
    settings_.limits.handshakes.grace = std::chrono::hours(1);
    settings_.limits.guests.lifetime = std::chrono::hours(1);
    settings_.stop = std::chrono::milliseconds(50);  // guests' asks stay open
    rlimit files{};
    ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &files), 0);
    if (files.rlim_max < 3 * crowd) GTEST_SKIP() << "a process may open too few sockets here";
    files.rlim_cur = std::max<rlim_t>(files.rlim_cur, 3 * crowd);
    ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &files), 0);
  }

  void start_with_guests() {
    start();
    server_->admit_guests(AdmitGuests::yes);
  }
  std::shared_ptr<io::TlsStream> guest(std::uint8_t number) {
    const std::uint64_t before = server_->guests_admitted();
    auto stream = client(number);
    EXPECT_TRUE(run_until(io_, [&] { return server_->guests_admitted() > before; }));
    return stream;
  }

  // Each sends `first_bytes` and then nothing, from one of so many loopback addresses.
  void gather_crowd(std::uint32_t first_address, std::size_t addresses,
                    std::string_view first_bytes) {
    for (std::size_t i = 0; i < crowd; ++i) {
      const boost::asio::ip::address_v4 from(first_address +
                                             static_cast<std::uint32_t>(i % addresses));
      boost::asio::write(strangers_.emplace_back(socket(from)), boost::asio::buffer(first_bytes));
      io_.restart();
      io_.poll();  // the system's backlog may be shorter than the crowd
    }
  }

  // Asks, and has it answered. Whether the service took the caller for a guest.
  bool is_served_as_guest(io::TlsStream& stream) {
    const std::size_t index = calls_.kept.size();
    send(stream, describe(1));
    EXPECT_TRUE(run_until(io_, [&] { return calls_.kept.size() > index; }));
    calls_.answer(index, "alpha");
    const auto answer = next(stream);
    EXPECT_TRUE(answer && answer->has_description());
    return calls_.kept.at(index).is_guest;
  }
  void expect_served(io::TlsStream& stream) { EXPECT_FALSE(is_served_as_guest(stream)); }
  void expect_closed(io::TlsStream& stream) {
    const auto answer = next(stream);
    ASSERT_FALSE(answer.has_value());
    EXPECT_EQ(answer.error().code, Code::unreachable);
  }

  std::vector<testing::Tcp::socket> strangers_;
};

constexpr std::uint32_t loopback = 0x7F000001;

TEST_F(ServerAmongStrangers, ServesClientsWhileAThousandSayNothing) {
  start();
  gather_crowd(loopback, 1, "");
  ASSERT_TRUE(run_until(io_, [&] { return server_->handshakes().waiting() == crowd; }));
  expect_served(*client(2));
  EXPECT_EQ(server_->handshakes().waiting(), crowd);
}

TEST_F(ServerAmongStrangers, ServesClientsWhileAThousandFromElsewhereHoldEveryHandshake) {
  start();
  const auto before = client(2);
  expect_served(*before);  // so its address is known
  gather_crowd(loopback + 1, 20, "\x16");
  const std::size_t indexes = settings_.limits.handshakes.running;
  ASSERT_TRUE(run_until(io_, [&] {
    return server_->handshakes().running() == indexes &&
           server_->handshakes().waiting() == crowd - indexes;
  }));
  expect_served(*before);
  expect_served(*client(3));
  EXPECT_EQ(server_->handshakes().running(), indexes);
}

TEST_F(ServerAmongStrangers, ServesClientsWhileAThousandFromTheirOwnAddressStall) {
  settings_.limits.handshakes.grace = {};  // as if it had passed
  start();
  const auto before = client(2);
  expect_served(*before);
  gather_crowd(loopback, 1, "\x16");
  // Sockets are accepted in order, so after this one none of the crowd is still to come.
  const auto last = socket();
  ASSERT_TRUE(run_until(io_, [&] {
    return server_->handshakes().waiting() == 1 &&
           server_->handshakes().running() == settings_.limits.handshakes.per_network;
  }));
  expect_served(*before);
  expect_served(*client(3));
}

TEST_F(ServerAmongStrangers, ServesClientsWhileAThousandGuestsComeAndAsk) {
  settings_.limits.connections = 2;
  start_with_guests();
  const auto before = client(2);
  for (std::size_t i = 0; i < crowd; ++i) {
    const std::size_t asked = calls_.kept.size();
    send(*guest(static_cast<std::uint8_t>(10 + i % 200)), describe(1));
    ASSERT_TRUE(run_until(io_, [&] { return calls_.kept.size() > asked; }));
    if (i % 100 == 0) expect_served(*before);
  }
  expect_served(*before);
  expect_served(*client(3));
  EXPECT_EQ(server_->guests().size(), settings_.limits.guests.per_network);
  EXPECT_EQ(server_->guests().displaced(), crowd - settings_.limits.guests.per_network);
}

TEST_F(ServerAmongStrangers, TellsOfEachUnknownKeyAndWhatBecameOfIt) {
  std::vector<std::pair<ed25519::Point, UnknownClient>> told;
  settings_.met_stranger = [&](const ed25519::Point& key, const auto&, UnknownClient stranger) {
    told.emplace_back(key, stranger);
  };
  start();
  expect_served(*client(2));
  EXPECT_EQ(next(*client(7)).error().code, Code::not_pinned);
  ASSERT_TRUE(run_until(io_, [&] { return server_->turned_away() == 1; }));
  server_->admit_guests(AdmitGuests::yes);
  guest(8);
  EXPECT_EQ(told, (decltype(told){{key(7).public_key(), UnknownClient::turned_away},
                                  {key(8).public_key(), UnknownClient::guest}}));
}

TEST_F(ServerAmongStrangers, ChangesWhoIsAClientWithoutLosingAnAskInFlight) {
  start_with_guests();
  const auto staying = client(2);
  const auto dismissed = client(3);
  const auto admitted = guest(7);
  EXPECT_TRUE(is_served_as_guest(*admitted));
  send(*staying, describe(5));
  ASSERT_TRUE(run_until(io_, [&] { return calls_.kept.size() == 2; }));

  allowed_ = {key(2).public_key(), key(7).public_key()};
  server_->recheck_clients();
  calls_.answer(1, "alpha");
  EXPECT_EQ(next(*staying)->id(), 5U);
  expect_served(*admitted);
  EXPECT_TRUE(is_served_as_guest(*dismissed));

  server_->admit_guests(AdmitGuests::no);
  server_->recheck_clients();
  expect_closed(*dismissed);
  expect_served(*staying);
}

TEST_F(ServerAmongStrangers, AGuestWithAPassMakesRoomLast) {
  settings_.limits.guests.connections = 2;
  start_with_guests();
  const auto oldest = guest(7);
  send(*oldest, describe(1));
  ASSERT_TRUE(run_until(io_, [&] { return calls_.kept.size() == 1; }));
  wire::v1::Answer pass;
  pass.mutable_pass()->set_lasts_s(3600);
  calls_.kept[0].reply(pass);
  ASSERT_TRUE(next(*oldest).has_value());
  const auto without = guest(8);
  guest(9);
  expect_closed(*without);
  EXPECT_TRUE(is_served_as_guest(*oldest));
}

TEST_F(ServerAmongStrangers, AGuestsTimeEnds) {
  settings_.limits.guests.lifetime = std::chrono::milliseconds(1);
  start_with_guests();
  const auto known = client(2);
  expect_closed(*guest(7));
  expect_served(*known);
}

TEST_F(ServerAmongStrangers, AGuestSendsOnlySmallFrames) {
  settings_.limits.guests.frame = 1000;
  start_with_guests();
  wire::v1::Ask call;
  call.set_id(1);
  call.mutable_sign()->set_request(std::string(1000, 'x'));
  const auto stranger = guest(7);
  send(*stranger, wire::encode(call));
  expect_dismissed(*stranger, Code::too_large);
  send(*client(2), wire::encode(call));
  EXPECT_TRUE(run_until(io_, [&] { return calls_.kept.size() == 1; }));
}

}  // namespace
}  // namespace quorate::server
