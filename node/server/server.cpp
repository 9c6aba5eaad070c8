#include "node/server/server.h"

#include <boost/asio/post.hpp>
#include <utility>
#include <vector>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "node/server/connection.h"
#include "platform/net/listen.h"

namespace quorate::server {
namespace {

// accept() fails when the process has no file descriptors left; they come back.
constexpr auto accept_again_after = std::chrono::milliseconds(100);

}  // namespace

Result<std::unique_ptr<Server>> Server::open(boost::asio::io_context& io,
                                             const ed25519::SigningKey& identity, Settings settings,
                                             Allowed allowed, Service& service) {
  QUORATE_TRY(channel::Context context, channel::Context::make(channel::Side::node, identity));
  std::unique_ptr<Server> server(
      new Server(io, std::move(context), std::move(settings), std::move(allowed), service));
  QUORATE_TRY(server->port_, listener::listen(server->acceptor_, server->settings_.listen));
  server->accept();
  return server;
}

Server::Server(boost::asio::io_context& io, channel::Context context, Settings settings,
               Allowed allowed, Service& service)
    : io_(io),
      settings_(std::move(settings)),
      allowed_(std::move(allowed)),
      service_(service),
      acceptor_(io),
      retry_(io),
      stopping_(io),
      handshakes_(io, std::move(context), settings_.limits.handshakes, settings_.deadlines,
                  {[this](const ed25519::Point& key) { return check(key); },
                   [this](const auto& stream, const auto& address, const Status& done) {
                     on_handshake(stream, address, done);
                   }}),
      guests_(io, settings_.limits.guests) {}

Server::~Server() = default;

void Server::accept() {
  acceptor_.async_accept(
      [this](ErrorCode failed, Tcp::socket socket) { on_accept(failed, std::move(socket)); });
}

void Server::on_accept(ErrorCode failed, Tcp::socket socket) {
  if (failed == boost::asio::error::operation_aborted || is_stopping_) return;
  if (failed) {
    retry_.expires_after(accept_again_after);
    retry_.async_wait([this](ErrorCode cancelled) {
      if (!cancelled) accept();
    });
    return;
  }
  ErrorCode gone;
  const auto peer = socket.remote_endpoint(gone);
  if (!gone && !is_away_) handshakes_.add(std::move(socket), peer.address());
  accept();
}

Status Server::check(const ed25519::Point& key) const {
  if (admit_guests_ == AdmitGuests::yes || allowed_(key)) return Done{};
  return fail(Code::not_pinned, "no client with the key " + to_hex(key.bytes()));
}

void Server::on_handshake(const std::shared_ptr<channel::Stream>& stream,
                          const boost::asio::ip::address& address, const Status& done) {
  if (done) {
    welcome(stream, address);
  } else if (stream->peer_key() && !check(*stream->peer_key())) {
    ++turned_away_;
    if (settings_.met_stranger)
      settings_.met_stranger(*stream->peer_key(), address, Stranger::turned_away);
  }
  if (is_stopping_) finish_stopping();
}

void Server::welcome(const std::shared_ptr<channel::Stream>& stream,
                     const boost::asio::ip::address& address) {
  const auto connection = std::make_shared<Connection>(stream, address, io_, service_);
  const ed25519::Point client = connection->client();
  if (is_stopping_ || !check(client)) {  // the list may have changed since the handshake
    stream->close({Code::not_pinned, "this client is not welcome any more"});
    return;
  }
  if (const Status placed = place(connection); !placed) {
    dismiss(*stream, placed.error());
    return;
  }
  if (connection->is_guest() && settings_.met_stranger)
    settings_.met_stranger(client, address, Stranger::guest);
  open_.insert(connection);
  connection->start(
      [this, connection] { forget(connection); },
      [this, client](std::chrono::seconds lasts) { guests_.note_pass(client, lasts); });
}

// Among the clients or among the guests, as the list says now.
Status Server::place(const std::shared_ptr<Connection>& connection) {
  const Limits& limits = settings_.limits;
  const ed25519::Point& client = connection->client();
  if (!allowed_(client)) {
    guests_.add(connection);
    ++guests_admitted_;
    connection->allow({.is_guest = true,
                       .asks_in_flight = limits.guests.asks_in_flight,
                       .bytes_in_flight = limits.guests.asks_in_flight * limits.guests.frame,
                       .frame = limits.guests.frame});
    return Done{};
  }
  handshakes_.know(connection->address());
  const auto counted = per_client_.find(client);
  if (counted != per_client_.end() && counted->second >= limits.connections_per_client) {
    return fail(Code::busy, "this client has as many connections as it may have: " +
                                std::to_string(counted->second));
  }
  if (connections_.size() >= limits.connections) {
    return fail(Code::busy, "this node has as many connections as it may have: " +
                                std::to_string(connections_.size()));
  }
  ++per_client_[client];
  connections_.insert(connection);
  connection->allow(
      {.asks_in_flight = limits.asks_in_flight, .bytes_in_flight = limits.bytes_in_flight});
  return Done{};
}

void Server::unplace(const std::shared_ptr<Connection>& connection) {
  if (connections_.erase(connection) == 0) {
    guests_.remove(connection);
    return;
  }
  const auto of_this_client = per_client_.find(connection->client());
  QUORATE_INVARIANT(of_this_client != per_client_.end());
  if (--of_this_client->second == 0) per_client_.erase(of_this_client);
}

void Server::forget(const std::shared_ptr<Connection>& connection) {
  unplace(connection);
  open_.erase(connection);
  if (is_stopping_) finish_stopping();
}

void Server::recheck_clients() {
  std::vector<std::shared_ptr<Connection>> changed;
  for (const auto& connection : open_) {
    if (!check(connection->client())) {
      connection->close({Code::not_pinned, "this client was taken off the node's list"});
    } else if (connection->is_open() && connection->is_guest() == allowed_(connection->client())) {
      // All leave first, so that no new client is displaced by a new guest.
      unplace(connection);
      changed.push_back(connection);
    }
  }
  for (const auto& connection : changed) {
    if (const Status placed = place(connection); !placed) connection->close(placed.error());
  }
}

void Server::stay_away() {
  is_away_ = true;
  const Error why{Code::unreachable, "this node is away"};
  handshakes_.close_all(why);
  for (const auto& connection : open_) connection->close(why);
}

void Server::stop(std::function<void()> stopped) {
  QUORATE_INVARIANT(!is_stopping_);
  is_stopping_ = true;
  stopped_ = std::move(stopped);
  ErrorCode ignored;
  acceptor_.close(ignored);
  retry_.cancel();
  const Error why{Code::stopping, "this node is stopping"};
  handshakes_.close_all(why);
  for (const auto& connection : open_) connection->finish();
  stopping_.expires_after(settings_.stop);
  stopping_.async_wait([this, why](ErrorCode cancelled) {
    if (cancelled) return;
    for (const auto& connection : open_) connection->close(why);
  });
  boost::asio::post(io_, [this] { finish_stopping(); });
}

void Server::finish_stopping() {
  if (!handshakes_.is_empty() || !open_.empty() || !stopped_) return;
  stopping_.cancel();
  std::exchange(stopped_, {})();
}

}  // namespace quorate::server
