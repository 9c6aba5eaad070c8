// The sockets that a node has accepted, until their TLS handshake ends. A peer shows its key only
// at that end, so until then its address is all that tells a client from a stranger.
//
// - Addresses from which a known client has connected have places of their own and go first. All
//   others together begin only so many handshakes a second.
// - A socket takes a place only once it has sent something. Where no place is free it waits, and
//   the newest goes first: under overload the oldest have probably given up.
// - A handshake keeps its place against newcomers for `grace`, unless its key was refused.
// - One handshake begins in each round of the io_context, so that established connections are read
//   and written between any two.
//
// On the server's thread. Destroy it when is_empty(), or after io.run() returned.

#pragma once

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <iterator>
#include <list>
#include <map>
#include <memory>

#include "crypto/ed25519/point.h"
#include "proto/io/tls_pinning.h"
#include "proto/io/tls_stream.h"

namespace quorate::server {

// Where a connection comes from, as far as limits tell places apart.

// An IPv4 address, or an IPv6 /64: whoever has one address in that has all of them.
using Network = boost::asio::ip::address;

inline Network network_of(const boost::asio::ip::address& address) {
  namespace ip = boost::asio::ip;
  if (address.is_v4()) return address;
  if (address.to_v6().is_v4_mapped()) return ip::make_address_v4(ip::v4_mapped, address.to_v6());
  auto bytes = address.to_v6().to_bytes();
  std::fill(std::next(bytes.begin(), 8), bytes.end(), 0);
  return ip::address_v6(bytes);
}

// How many places each network has.
class NetworkCounts {
 public:
  void add(const Network& network) { ++counts_[network]; }
  void remove(const Network& network) {
    if (--counts_.at(network) == 0) counts_.erase(network);
  }
  std::size_t of(const Network& network) const {
    const auto found = counts_.find(network);
    return found == counts_.end() ? 0 : found->second;
  }
  std::size_t largest_count() const {
    std::size_t found = 0;
    for (const auto& [network, count] : counts_) found = std::max(found, count);
    return found;
  }

 private:
  std::map<Network, std::size_t> counts_;
};

// `waiting` and `running` hold twice: for the addresses of known clients, and for all others.
struct HandshakeLimits {
  std::size_t waiting = 1'024;  // beyond, the oldest of the network with the most is closed
  std::size_t running = 256;
  std::size_t per_network = 32;  // running
  std::chrono::milliseconds grace{500};
  std::size_t others_per_s = 500;  // and as many at once
  std::size_t known_networks =
      16'384;  // beyond, the one that was not heard of longest is forgotten
};

class Handshakes {
 public:
  using Address = boost::asio::ip::address;
  struct Calls {
    io::PeerCheck check;
    // Once for each handshake that began.
    std::function<void(const std::shared_ptr<io::TlsStream>&, const Address&, const Status&)> ended;
  };

  Handshakes(boost::asio::io_context& io, io::TlsContext context, HandshakeLimits limits,
             io::Deadlines deadlines, Calls calls);
  ~Handshakes() = default;
  Handshakes(const Handshakes&) = delete;
  Handshakes& operator=(const Handshakes&) = delete;

  void add(boost::asio::ip::tcp::socket socket, const Address& from);
  // A known client has proved its key from there.
  void know(const Address& address);
  void close_all(const Error& error);

  std::size_t waiting() const { return lanes_[0].waiting.size() + lanes_[1].waiting.size(); }
  std::size_t running() const { return lanes_[0].running.size() + lanes_[1].running.size(); }
  bool is_empty() const { return waiting() == 0 && unended_ == 0; }

 private:
  using Clock = std::chrono::steady_clock;
  struct Waiting;
  struct Running {
    Network network;
    Clock::time_point since;
    std::shared_ptr<io::TlsStream> stream;
    std::shared_ptr<bool> is_refused;
  };
  struct Lane {
    std::list<std::shared_ptr<Waiting>> waiting;  // the oldest first, as in `running`
    NetworkCounts waiting_counts;
    std::list<Running> running;
    NetworkCounts running_counts;
  };

  Lane& known() { return lanes_[0]; }
  Lane& others() { return lanes_[1]; }
  static void remove(Lane& lane, Waiting& waiting);
  void schedule();
  void take_turn();
  bool begin_one(Lane& lane);
  bool free_capacity(Lane& lane, const Network* within);
  void begin(Lane& lane, Waiting& waiting);

  boost::asio::io_context& io_;
  const io::TlsContext context_;
  const HandshakeLimits limits_;
  const io::Deadlines deadlines_;
  const Calls calls_;
  std::array<Lane, 2> lanes_;
  std::map<Network, Clock::time_point> known_networks_;  // and when each was heard of last
  Clock::time_point others_paid_until_;
  std::size_t unended_ = 0;  // with those that lost their place
  bool is_scheduled_ = false;
  boost::asio::steady_timer retry_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>();  // callbacks may come after its end
};

// The connections of keys that the node does not know, where its policy admits guests. They have
// places of their own, and a newcomer always gets one: the oldest makes room, of the same key, else
// of the same network, else of the network with the most. A guest whose key holds a pass goes last.
//
// On the server's thread.

struct GuestLimits {
  std::size_t connections = 256;
  std::size_t per_network = 64;  // a whole office may have one address
  std::size_t per_key = 4;
  std::size_t calls_in_flight = 2;
  std::size_t frame = std::size_t{64} * 1024;  // room for a request with a large ID token
  std::size_t passes = 1'024;                  // beyond, the one that ends first is forgotten
  std::chrono::milliseconds lifetime = std::chrono::seconds(30);  // or until its key's pass ends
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
    boost::asio::steady_timer lifetime_timer;
  };

  bool has_pass(const ed25519::Point& key) const;
  void free_capacity_for(const ed25519::Point& key, const Network& network);
  void close_at(const std::shared_ptr<Guest>& guest, Clock::time_point end);

  boost::asio::io_context& io_;
  const GuestLimits limits_;
  std::list<std::shared_ptr<Guest>> guests_;  // the oldest first
  NetworkCounts counts_;
  std::map<ed25519::Point, Clock::time_point> passes_;  // and when each ends
  std::uint64_t displaced_ = 0;
};

}  // namespace quorate::server
