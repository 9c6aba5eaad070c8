// HTTP/1.1 as a server: requests in, answers out, and limits on everything that a stranger could
// make grow (Beast). A gateway's door, and a node's page.
//
//   QUORATE_TRY(auto server, Server::open(io, settings, service));
//   io.run();                                   // one thread, from which all of this is called
//   server->stop([&] { io.stop(); });           // requests in flight are answered first
//
// Without Settings::tls it speaks plain HTTP, for a proxy or a browser on the same machine.
//
// What a client meets before the Service hears of it, each as an answer that closes the connection:
//   400  no HTTP; a path with two readings (platform/http/message.h); not exactly one Host;
//        plain HTTP where TLS is spoken
//   413  a body over the limit: before it is read, where its length was said
//   431  a header over the limit
//   503  too many connections, and none that may be closed for this one
// Who is slower than the limits is cut off without a word.

#pragma once

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "platform/net/service.h"
#include "platform/net/tls.h"

namespace quorate::net {

struct Limits {
  // Of more, the network (an IPv4 address, or a /64) that has the most loses the one that has been
  // idle longest, or else its oldest that does not wait for the Service; or 503.
  std::size_t connections = 4'096;
  std::size_t header_bytes = std::size_t{64} << 10;
  std::size_t body_bytes = std::size_t{1} << 20;
  // A whole one, from its first byte, not from byte to byte; and as long to take the answer.
  std::chrono::milliseconds request = std::chrono::seconds(10);
  std::chrono::milliseconds idle = std::chrono::seconds(60);  // before the first byte
  // Under way. Of more, the network that has the most loses its oldest.
  std::size_t handshakes = 512;
  std::chrono::milliseconds handshake = std::chrono::seconds(10);
};

struct Settings {
  boost::asio::ip::tcp::endpoint listen;  // port 0: any free one, see port()
  Limits limits = {};
  std::chrono::milliseconds stop = std::chrono::seconds(3);
  // Not empty: on a Unix socket in place of this file, and not on `listen`. Only our user and our
  // group may ask there.
  std::filesystem::path socket = {};
  std::optional<Tls> tls = {};
};

class Connection;

class Server {
 public:
  // Listens when it returns. `io` where the address is taken or not ours, `configuration` where a
  // socket's folder is open to others. `io` and `service` outlive the server, which dies when
  // nothing runs in `io` any more.
  static Result<std::unique_ptr<Server>> open(boost::asio::io_context& io, const Settings& settings,
                                              Service& service);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  std::uint16_t port() const { return port_; }
  std::size_t connections() const { return connections_.size(); }
  // For the connections that come from now on.
  void replace(Tls tls) { settings_.tls = std::move(tls); }
  // Accepts no more, closes what is idle, answers what is in flight, and then says so. Once.
  void stop(std::function<void()> stopped);

 private:
  using Stream = boost::asio::generic::stream_protocol;  // of TCP, or a Unix socket

  Server(boost::asio::io_context& io, const Settings& settings, Service& service);
  Status listen();
  void accept();
  void accept_waiting();
  void welcome(Stream::socket socket);
  bool free_capacity(const std::string& network);
  void free_handshake_capacity();
  void start(const std::shared_ptr<Connection>& connection);
  void finish_stopping();
  // For handlers that may still wait when this server is gone: it may end once it said `stopped`.
  std::weak_ptr<const bool> here() const { return is_here_; }

  boost::asio::io_context& io_;
  Settings settings_;
  Service& service_;
  boost::asio::basic_socket_acceptor<Stream> acceptor_;
  boost::asio::steady_timer retry_;
  boost::asio::steady_timer stopping_;
  std::uint16_t port_ = 0;
  std::set<std::shared_ptr<Connection>> connections_;
  std::set<std::shared_ptr<Connection>> dismissed_;  // being told that there is no room
  std::vector<std::weak_ptr<Connection>> shaking_;   // oldest first; some have finished
  bool is_stopping_ = false;
  std::shared_ptr<const bool> is_here_ = std::make_shared<const bool>(true);
  std::function<void()> stopped_;
};

}  // namespace quorate::net
