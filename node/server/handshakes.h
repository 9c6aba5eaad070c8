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

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <list>
#include <map>
#include <memory>

#include "node/server/network.h"
#include "proto/io/context.h"
#include "proto/io/stream.h"

namespace quorate::server {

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
    channel::PeerCheck check;
    // Once for each handshake that began.
    std::function<void(const std::shared_ptr<channel::Stream>&, const Address&, const Status&)>
        ended;
  };

  Handshakes(boost::asio::io_context& io, channel::Context context, HandshakeLimits limits,
             channel::Deadlines deadlines, Calls calls);
  ~Handshakes() = default;
  Handshakes(const Handshakes&) = delete;
  Handshakes& operator=(const Handshakes&) = delete;

  void add(boost::asio::ip::tcp::socket socket, const Address& from);
  // A known client has proved its key from there.
  void know(const Address& address);
  void close_all(const Error& why);

  std::size_t waiting() const { return lanes_[0].waiting.size() + lanes_[1].waiting.size(); }
  std::size_t running() const { return lanes_[0].running.size() + lanes_[1].running.size(); }
  bool is_empty() const { return waiting() == 0 && unended_ == 0; }

 private:
  using Clock = std::chrono::steady_clock;
  struct Waiting;
  struct Running {
    Network network;
    Clock::time_point since;
    std::shared_ptr<channel::Stream> stream;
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
  bool make_room(Lane& lane, const Network* within);
  void begin(Lane& lane, Waiting& waiting);

  boost::asio::io_context& io_;
  const channel::Context context_;
  const HandshakeLimits limits_;
  const channel::Deadlines deadlines_;
  const Calls calls_;
  std::array<Lane, 2> lanes_;
  std::map<Network, Clock::time_point> known_networks_;  // and when each was heard of last
  Clock::time_point others_paid_until_;
  std::size_t unended_ = 0;  // with those that lost their place
  bool is_scheduled_ = false;
  boost::asio::steady_timer retry_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>();  // callbacks may come after its end
};

}  // namespace quorate::server
