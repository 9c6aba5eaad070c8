// A node's listening socket and the connections behind it. docs/protocol/wire.md, "Channel".
//
//   QUORATE_TRY(auto server, Server::open(io, identity, settings, allowed, service));
//   io.run();                                   // one thread, from which all of this is called
//   server->recheck_clients();                  // after the list of clients changed
//   server->stop([&] { io.stop(); });           // asks in flight are answered first
//
// Peers that have not shown a key yet, and guests, are counted separately (handshakes.h), so they
// never take a client's slot. Everything that a client can make grow has a
// limit (Limits); what exceeds it is not read, or is refused, never stored.
//
// Destroy it after io.run() returned, or after `stopped` was called.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/signing_key.h"
#include "node/server/handshakes.h"
#include "node/server/service.h"
#include "proto/io/tls_pinning.h"
#include "proto/io/tls_stream.h"

namespace quorate::server {

struct Limits {
  std::size_t connections = 1'024;
  std::size_t connections_per_client = 8;
  std::size_t calls_in_flight = 64;  // per connection; beyond, nothing more is read from it
  // Of asks in flight and of answers that have not left, likewise; a `history` counts as a whole
  // frame until it is answered.
  std::size_t bytes_in_flight = 8 << 20;
  HandshakeLimits handshakes{};
  GuestLimits guests{};
};

enum class UnknownClient { turned_away, guest };

struct Settings {
  boost::asio::ip::tcp::endpoint listen;  // port 0: any free one, see port()
  Limits limits;
  io::Deadlines deadlines;
  std::chrono::milliseconds stop = std::chrono::seconds(3);  // what stop() gives asks in flight
  // Told of each key that is not allowed. One that is turned away has not proved to be the peer's.
  std::function<void(const ed25519::Point& key, const boost::asio::ip::address& from,
                     UnknownClient)>
      met_stranger{};
};

enum class AdmitGuests { no, yes };

class Connection;

class Server {
 public:
  // Asked at each handshake and by recheck_clients().
  using Allowed = std::function<bool(const ed25519::Point& client)>;

  // Listens when it returns. Fails with `io` when the address is taken or not ours, and with
  // `internal` when OpenSSL does. `io` and `service` outlive the server.
  static Result<std::unique_ptr<Server>> open(boost::asio::io_context& io,
                                              const ed25519::SigningKey& identity,
                                              Settings settings, Allowed allowed, Service& service);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  std::uint16_t port() const { return port_; }
  std::size_t connections() const { return connections_.size(); }
  const Handshakes& handshakes() const { return handshakes_; }
  const Guests& guests() const { return guests_; }
  std::uint64_t guests_admitted() const { return guests_admitted_; }  // since the start
  std::uint64_t turned_away() const { return turned_away_; }

  // Whether keys that are not allowed may connect as guests; at first they may not. It holds for
  // open connections from the next recheck_clients().
  void admit_guests(AdmitGuests admit) { admit_guests_ = admit; }
  // A guest that is allowed now becomes a client. A client that is not allowed any more becomes a
  // guest. Without guests, all connections but those of allowed clients are closed.
  void recheck_clients();

  // For test_modes.h: closes every connection, and each new one at once, until come_back().
  void stay_away();
  void come_back() { is_away_ = false; }

  // Accepts nobody and reads nothing from now on; answers what is in flight, at most
  // Settings::stop long; closes everything; then calls `stopped`, once.
  void stop(std::function<void()> stopped);

 private:
  friend class Connection;
  using Tcp = boost::asio::ip::tcp;
  using ErrorCode = boost::system::error_code;

  Server(boost::asio::io_context& io, io::TlsContext context, Settings settings, Allowed allowed,
         Service& service);
  void accept();
  void on_accept(ErrorCode failed, Tcp::socket socket);
  Status check(const ed25519::Point& key) const;
  void on_handshake(const std::shared_ptr<io::TlsStream>& stream,
                    const boost::asio::ip::address& address, const Status& done);
  void welcome(const std::shared_ptr<io::TlsStream>& stream,
               const boost::asio::ip::address& address);
  Status assign_slot(const std::shared_ptr<Connection>& connection);
  void unplace(const std::shared_ptr<Connection>& connection);
  void forget(const std::shared_ptr<Connection>& connection);
  void finish_stopping();

  boost::asio::io_context& io_;
  Settings settings_;
  Allowed allowed_;
  Service& service_;
  Tcp::acceptor acceptor_;
  boost::asio::steady_timer retry_;  // after accept() failed
  boost::asio::steady_timer stopping_;
  std::uint16_t port_ = 0;
  Handshakes handshakes_;
  std::set<std::shared_ptr<Connection>> open_;  // all that have not ended, with a place or not
  std::set<std::shared_ptr<Connection>> connections_;  // of allowed clients
  std::map<ed25519::Point, std::size_t> per_client_;
  Guests guests_;
  AdmitGuests admit_guests_ = AdmitGuests::no;
  std::uint64_t guests_admitted_ = 0;
  std::uint64_t turned_away_ = 0;
  bool is_stopping_ = false;
  bool is_away_ = false;
  std::function<void()> stopped_;
};

// One client's connection, from the end of the handshake on. It reads an ask, gives it to the
// Service, reads the next; answers leave in the order in which they are ready.

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  struct Allowance {
    bool is_guest = false;
    std::size_t calls_in_flight = 0;  // as in Limits
    std::size_t bytes_in_flight = 0;
    std::size_t frame = wire::max_message_length;
  };
  using Passed = std::function<void(std::chrono::seconds lasts)>;

  Connection(std::shared_ptr<io::TlsStream> stream, boost::asio::ip::address address,
             boost::asio::io_context& io, Service& service);

  const ed25519::Point& client() const { return client_; }
  const boost::asio::ip::address& address() const { return address_; }
  bool is_guest() const { return allowance_.is_guest; }
  bool is_open() const { return stream_->is_open(); }

  // Before start(), and again whenever it changes.
  void allow(const Allowance& allowance);
  // `ended` is called once, when nothing is left of the connection; `passed` before that, whenever
  // an answer is a pass.
  void start(std::function<void()> ended, Passed passed);
  // Reads no more, and closes when all that is in flight is answered.
  void finish();
  void close(const Error& error) { stream_->close(error); }

 private:
  void read();
  void on_frame(const Result<Bytes>& frame);
  void hand_over(wire::v1::Ask call, std::size_t size);
  void on_answer(std::uint64_t id, wire::v1::Answer answer);
  Status write(const wire::v1::Answer& answer);
  void on_written(std::size_t size);
  bool has_capacity() const;

  std::shared_ptr<io::TlsStream> stream_;
  boost::asio::io_context& io_;
  const boost::asio::ip::address address_;
  Allowance allowance_;
  Passed passed_;
  Service& service_;
  const ed25519::Point client_;
  std::map<std::uint64_t, std::size_t> open_;  // what each ask without an answer counts for, by id
  // Asks whose answer has not left yet, so that a client that does not read fills no queue; and
  // what they count for in bytes: first what `open_` says, then what is written.
  std::size_t calls_in_flight_ = 0;
  std::size_t bytes_in_flight_ = 0;
  bool is_reading_ = false;
  bool is_finishing_ = false;
};

}  // namespace quorate::server
