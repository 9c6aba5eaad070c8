#include "platform/net/server.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <map>
#include <tuple>
#include <utility>

#include "crypto/base/invariant.h"
#include "platform/net/connection.h"
#include "platform/net/listen.h"

namespace quorate::net {
namespace {

using ErrorCode = boost::system::error_code;

// accept() fails when the process has no file descriptors left; they come back.
constexpr auto accept_again_after = std::chrono::milliseconds(100);
constexpr std::size_t dismissed_limit = 64;

}  // namespace

Result<std::unique_ptr<Server>> Server::open(boost::asio::io_context& io, const Settings& settings,
                                             Service& service) {
  std::unique_ptr<Server> server(new Server(io, settings, service));
  QUORATE_CHECK(server->listen());
  server->accept();
  return server;
}

Server::Server(boost::asio::io_context& io, const Settings& settings, Service& service)
    : io_(io), settings_(settings), service_(service), acceptor_(io), retry_(io), stopping_(io) {}

Server::~Server() = default;

Status Server::listen() {
  if (settings_.socket.empty()) {
    boost::asio::ip::tcp::acceptor acceptor(io_);
    QUORATE_TRY(port_, net::listen(acceptor, settings_.listen));
    acceptor_ = std::move(acceptor);
  } else {
    boost::asio::local::stream_protocol::acceptor acceptor(io_);
    QUORATE_CHECK(net::listen(acceptor, settings_.socket));
    acceptor_ = std::move(acceptor);
  }
  ErrorCode failed;
  // For accept_waiting(). Without the option Asio waits for the next connection after an aborted
  // one.
  acceptor_.non_blocking(true, failed);
  if (!failed)
    acceptor_.set_option(boost::asio::socket_base::enable_connection_aborted(true), failed);
  if (failed)
    return fail(Code::io,
                "the address is bound, but the listening socket's options can't be set: " +
                    failed.message());
  return Done{};
}

void Server::accept() {
  acceptor_.async_accept([this](ErrorCode failed, Stream::socket socket) {
    if (failed == boost::asio::error::operation_aborted || is_stopping_) return;
    if (!failed) {
      welcome(std::move(socket));
      accept_waiting();
      return accept();
    }
    if (failed == boost::asio::error::connection_aborted) return accept();
    retry_.expires_after(accept_again_after);
    retry_.async_wait([this](ErrorCode cancelled) {
      if (!cancelled) accept();
    });
  });
}

// One for each turn of the loop would leave the last of 1,000 waiting for 1,000 turns, each as long
// as the requests of all the others. Only free places are filled so: a flood closes nobody any
// sooner.
void Server::accept_waiting() {
  while (connections_.size() < settings_.limits.connections &&
         (!settings_.tls || shaking_.size() < settings_.limits.handshakes)) {
    ErrorCode nobody_waits;
    Stream::socket socket = acceptor_.accept(nobody_waits);
    if (nobody_waits) return;
    welcome(std::move(socket));
  }
}

void Server::welcome(Stream::socket socket) {
  const auto connection = std::make_shared<Connection>(std::move(socket), settings_, service_);
  const bool has_capacity =
      connections_.size() < settings_.limits.connections || free_capacity(connection->network());
  if (!has_capacity && dismissed_.size() >= dismissed_limit) return;
  if (settings_.tls) {
    free_handshake_capacity();
    shaking_.push_back(connection);
  }
  if (has_capacity) return start(connection);
  dismissed_.insert(connection);
  Answer full = service_.refusal(503, "too many connections");
  full.headers.emplace_back("Retry-After", "1");
  connection->dismiss(std::move(full), [this, here = here(), ended = std::weak_ptr(connection)] {
    if (here.expired()) return;
    dismissed_.erase(ended.lock());
    finish_stopping();
  });
}

// Whoever holds connections open must not keep others out. So nobody loses one to a network that
// has more, and a request is cut off only for a network that has fewer: never for its own proxy.
bool Server::free_capacity(const std::string& network) {
  std::map<std::string_view, std::size_t> connection_counts;
  for (const auto& connection : connections_) ++connection_counts[connection->network()];
  const std::size_t own = connection_counts[network];
  const Connection::Clock::time_point now = Connection::Clock::now();
  std::shared_ptr<Connection> chosen;
  std::tuple<std::size_t, bool, Connection::Clock::duration> highest;
  for (const auto& connection : connections_) {
    const std::size_t count = connection_counts[connection->network()];
    const auto since = connection->idle_since();
    if (connection->waits_for_service() || count < own + (since ? 0 : 1)) continue;
    const auto rank =
        std::tuple(count, since.has_value(), now - since.value_or(connection->accepted()));
    if (rank <= highest) continue;
    highest = rank;
    chosen = connection;
  }
  if (!chosen) return false;
  chosen->close();
  connections_.erase(chosen);  // it says that it ended later, which then changes nothing
  return true;
}

// Whoever begins handshakes and never ends them loses only his own.
void Server::free_handshake_capacity() {
  std::erase_if(shaking_, [](const std::weak_ptr<Connection>& weak) {
    const auto connection = weak.lock();
    return !connection || !connection->is_shaking_hands();
  });
  if (shaking_.empty() || shaking_.size() < settings_.limits.handshakes) return;
  std::map<std::string, std::size_t> by_network;
  for (const auto& weak : shaking_) ++by_network[weak.lock()->network()];
  const auto oldest = std::ranges::max_element(
      shaking_, {}, [&](const auto& weak) { return by_network[weak.lock()->network()]; });
  oldest->lock()->close();
  shaking_.erase(oldest);
}

void Server::start(const std::shared_ptr<Connection>& connection) {
  connections_.insert(connection);
  connection->start([this, here = here(), ended = std::weak_ptr(connection)] {
    if (here.expired()) return;
    connections_.erase(ended.lock());
    finish_stopping();
  });
}

void Server::stop(std::function<void()> stopped) {
  QUORATE_INVARIANT(!is_stopping_);
  is_stopping_ = true;
  stopped_ = std::move(stopped);
  ErrorCode ignored;
  acceptor_.close(ignored);
  retry_.cancel();
  for (const auto& connection : connections_) connection->finish();
  for (const auto& connection : dismissed_) connection->finish();
  stopping_.expires_after(settings_.stop);
  stopping_.async_wait([this](ErrorCode cancelled) {
    if (cancelled) return;
    for (const auto& connection : connections_) connection->abandon();
    for (const auto& connection : dismissed_) connection->abandon();
    connections_.clear();
    dismissed_.clear();
    finish_stopping();
  });
  boost::asio::post(io_, [this, here = here()] {
    if (!here.expired()) finish_stopping();
  });
}

void Server::finish_stopping() {
  if (!is_stopping_ || !connections_.empty() || !dismissed_.empty() || !stopped_) return;
  stopping_.cancel();
  std::exchange(stopped_, {})();
}

}  // namespace quorate::net
