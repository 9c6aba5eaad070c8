// The connections of keys that the node does not know, where its policy admits guests. They have
// places of their own, and a newcomer always gets one: the oldest makes room, of the same key, else
// of the same network, else of the network with the most. A guest whose key holds a pass goes last.
//
// On the server's thread.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <list>
#include <map>
#include <memory>

#include "crypto/ed25519/point.h"
#include "node/server/network.h"

namespace quorate::server {

struct GuestLimits {
  std::size_t connections = 256;
  std::size_t per_network = 64;  // a whole office may have one address
  std::size_t per_key = 4;
  std::size_t asks_in_flight = 2;
  std::size_t frame = std::size_t{64} * 1024;  // room for a request with a large ID token
  std::size_t passes = 1'024;                  // beyond, the one that ends first is forgotten
  std::chrono::milliseconds life = std::chrono::seconds(30);  // or until its key's pass ends
};

class Connection;

class Guests {
 public:
  Guests(boost::asio::io_context& io, const GuestLimits& limits) : io_(io), limits_(limits) {}

  void add(const std::shared_ptr<Connection>& connection);
  // Without closing it. Does nothing where it is no guest.
  void remove(const std::shared_ptr<Connection>& connection);
  // The node's core gave this key a pass.
  void note_pass(const ed25519::Point& key, std::chrono::seconds lasts);

  std::size_t size() const { return guests_.size(); }
  std::uint64_t displaced() const { return displaced_; }  // since the start

 private:
  using Clock = std::chrono::steady_clock;
  struct Guest {
    std::shared_ptr<Connection> connection;
    Network network;
    boost::asio::steady_timer life;
  };

  bool has_pass(const ed25519::Point& key) const;
  void make_room_for(const ed25519::Point& key, const Network& network);
  void close_at(const std::shared_ptr<Guest>& guest, Clock::time_point end);

  boost::asio::io_context& io_;
  const GuestLimits limits_;
  std::list<std::shared_ptr<Guest>> guests_;  // the oldest first
  NetworkCounts counts_;
  std::map<ed25519::Point, Clock::time_point> passes_;  // and when each ends
  std::uint64_t displaced_ = 0;
};

}  // namespace quorate::server
