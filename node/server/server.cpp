#include "node/server/server.h"

#include <boost/asio/post.hpp>
#include <utility>
#include <vector>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/net/listen.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/frame.h"
#include "proto/wire/spare_messages.h"

namespace quorate::server {
namespace {

// accept() fails when the process has no file descriptors left; they come back.
constexpr auto accept_again_after = std::chrono::milliseconds(100);

ed25519::Point key_of(const io::TlsStream& stream) {
  QUORATE_INVARIANT(stream.peer_key().has_value());  // the handshake has succeeded
  return *stream.peer_key();
}

const Error stopping{Code::stopping, "this node is stopping"};

// Answers are small, but of a history: nothing stops 64 of those once they are asked for, so an ask
// counts beforehand for the longest that it may bring.
std::size_t size_of_answer_to(const wire::v1::Ask& call) {
  return call.has_history() || call.has_give() ? wire::max_message_length : 0;
}

// Says why with an answer of id 0, lets the client take it, and closes.
void dismiss(io::TlsStream& stream, const Error& error) {
  // An error here means that the connection has ended already: there is nobody to tell.
  const Status queued = stream.write_frame(wire::encode(refusal(error)));
  if (queued) stream.close_after_writing(error);
}

}  // namespace

Result<std::unique_ptr<Server>> Server::open(boost::asio::io_context& io,
                                             const ed25519::SigningKey& identity, Settings settings,
                                             Allowed allowed, Service& service) {
  QUORATE_TRY(io::TlsContext context, io::TlsContext::make(io::TlsRole::node, identity));
  std::unique_ptr<Server> server(
      new Server(io, std::move(context), std::move(settings), std::move(allowed), service));
  QUORATE_TRY(server->port_, net::listen(server->acceptor_, server->settings_.listen));
  server->accept();
  return server;
}

Server::Server(boost::asio::io_context& io, io::TlsContext context, Settings settings,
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
  ErrorCode error;
  const auto peer = socket.remote_endpoint(error);
  if (!error && !is_away_) handshakes_.add(std::move(socket), peer.address());
  accept();
}

Status Server::check(const ed25519::Point& key) const {
  if (admit_guests_ == AdmitGuests::yes || allowed_(key)) return Done{};
  return fail(Code::not_pinned,
              "this node has admitted no client with the key " + to_hex(key.bytes()));
}

void Server::on_handshake(const std::shared_ptr<io::TlsStream>& stream,
                          const boost::asio::ip::address& address, const Status& done) {
  if (done) {
    welcome(stream, address);
  } else if (stream->peer_key() && !check(*stream->peer_key())) {
    ++turned_away_;
    if (settings_.met_stranger)
      settings_.met_stranger(*stream->peer_key(), address, UnknownClient::turned_away);
  }
  if (is_stopping_) finish_stopping();
}

void Server::welcome(const std::shared_ptr<io::TlsStream>& stream,
                     const boost::asio::ip::address& address) {
  const auto connection = std::make_shared<Connection>(stream, address, io_, service_);
  const ed25519::Point client = connection->client();
  if (is_stopping_ || !check(client)) {  // the list may have changed since the handshake
    stream->close({Code::not_pinned, "this client is no longer admitted"});
    return;
  }
  if (const Status placed = assign_slot(connection); !placed) {
    dismiss(*stream, placed.error());
    return;
  }
  if (connection->is_guest() && settings_.met_stranger)
    settings_.met_stranger(client, address, UnknownClient::guest);
  open_.insert(connection);
  connection->start(
      [this, connection] { forget(connection); },
      [this, client](std::chrono::seconds lasts) { guests_.note_pass(client, lasts); });
}

// Among the clients or among the guests, as the list says now.
Status Server::assign_slot(const std::shared_ptr<Connection>& connection) {
  const Limits& limits = settings_.limits;
  const ed25519::Point& client = connection->client();
  if (!allowed_(client)) {
    guests_.add(connection);
    ++guests_admitted_;
    connection->allow({.is_guest = true,
                       .calls_in_flight = limits.guests.calls_in_flight,
                       .bytes_in_flight = limits.guests.calls_in_flight * limits.guests.frame,
                       .frame = limits.guests.frame});
    return Done{};
  }
  handshakes_.know(connection->address());
  const auto counted = per_client_.find(client);
  if (counted != per_client_.end() && counted->second >= limits.connections_per_client) {
    return fail(Code::busy,
                "this client has reached its connection limit: " + std::to_string(counted->second) +
                    " (limits.connections_of_a_client in node.toml)");
  }
  if (connections_.size() >= limits.connections) {
    return fail(Code::busy, "this node has reached its connection limit: " +
                                std::to_string(connections_.size()) +
                                " (limits.connections in node.toml)");
  }
  ++per_client_[client];
  connections_.insert(connection);
  connection->allow(
      {.calls_in_flight = limits.calls_in_flight, .bytes_in_flight = limits.bytes_in_flight});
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
    if (const Status placed = assign_slot(connection); !placed) connection->close(placed.error());
  }
}

void Server::stay_away() {
  is_away_ = true;
  const Error error{Code::unreachable, "this node is offline"};
  handshakes_.close_all(error);
  for (const auto& connection : open_) connection->close(error);
}

void Server::stop(std::function<void()> stopped) {
  QUORATE_INVARIANT(!is_stopping_);
  is_stopping_ = true;
  stopped_ = std::move(stopped);
  ErrorCode ignored;
  acceptor_.close(ignored);
  retry_.cancel();
  const Error error{Code::stopping, "this node is stopping"};
  handshakes_.close_all(error);
  for (const auto& connection : open_) connection->finish();
  stopping_.expires_after(settings_.stop);
  stopping_.async_wait([this, error](ErrorCode cancelled) {
    if (cancelled) return;
    for (const auto& connection : open_) connection->close(error);
  });
  boost::asio::post(io_, [this] { finish_stopping(); });
}

void Server::finish_stopping() {
  if (!handshakes_.is_empty() || !open_.empty() || !stopped_) return;
  stopping_.cancel();
  std::exchange(stopped_, {})();
}

Connection::Connection(std::shared_ptr<io::TlsStream> stream, boost::asio::ip::address address,
                       boost::asio::io_context& io, Service& service)
    : stream_(std::move(stream)),
      io_(io),
      address_(std::move(address)),
      service_(service),
      client_(key_of(*stream_)) {}

void Connection::allow(const Allowance& allowance) {
  allowance_ = allowance;
  stream_->limit_frames(allowance.frame);
  if (passed_) read();  // it has started, and may have room now
}

void Connection::start(std::function<void()> ended, Passed passed) {
  passed_ = std::move(passed);
  stream_->when_closed(
      [self = shared_from_this(), ended = std::move(ended)](const Error&) { ended(); });
  read();
}

void Connection::finish() {
  is_finishing_ = true;
  if (calls_in_flight_ == 0) stream_->close_after_writing(stopping);
}

bool Connection::has_capacity() const {
  return calls_in_flight_ < allowance_.calls_in_flight &&
         bytes_in_flight_ < allowance_.bytes_in_flight;
}

void Connection::read() {
  if (is_reading_ || is_finishing_ || !has_capacity() || !stream_->is_open()) return;
  is_reading_ = true;
  stream_->read_frame(
      [self = shared_from_this()](const Result<Bytes>& frame) { self->on_frame(frame); });
}

void Connection::on_frame(const Result<Bytes>& frame) {
  is_reading_ = false;
  if (!stream_->is_open()) return;
  if (!frame) {
    dismiss(*stream_, frame.error());
    return;
  }
  Result<wire::v1::Ask> call = wire::decode_call(*frame);
  if (!call) {
    dismiss(*stream_, call.error());
    return;
  }
  if (open_.contains(call->id())) {
    dismiss(*stream_,
            {Code::malformed, "protocol error: the client has two open requests with the id " +
                                  std::to_string(call->id())});
    return;
  }
  hand_over(*std::move(call), frame->size());
  read();
}

void Connection::hand_over(wire::v1::Ask call, std::size_t size) {
  const std::uint64_t id = call.id();
  const std::size_t counted = size + size_of_answer_to(call);
  open_.emplace(id, counted);
  ++calls_in_flight_;
  bytes_in_flight_ += counted;
  if (is_finishing_) {
    on_answer(id, refusal(stopping));
    return;
  }
  wire::downgrade(call, stream_->protocol());
  service_.call(
      {client_, stream_->protocol(), is_guest()}, std::move(call),
      [weak = weak_from_this(), executor = io_.get_executor(), id](wire::v1::Answer answer) {
        boost::asio::post(executor, [weak, id, answer = std::move(answer)]() mutable {
          if (const auto self = weak.lock()) self->on_answer(id, std::move(answer));
        });
      });
}

void Connection::on_answer(std::uint64_t id, wire::v1::Answer answer) {
  const auto open = open_.find(id);
  if (open == open_.end()) return;  // the reply was called twice: the first counts
  bytes_in_flight_ -= open->second;
  open_.erase(open);
  if (answer.has_pass() && is_open()) passed_(std::chrono::seconds(answer.pass().lasts_s()));
  answer.set_id(id);
  wire::downgrade(answer, stream_->protocol());
  Status queued = write(answer);
  if (!queued && queued.error().code == Code::too_large) {
    answer = refusal({Code::too_large, "the response is too large for one frame; request less"});
    answer.set_id(id);
    queued = write(answer);
  }
  // Else the connection has ended meanwhile, and nobody waits for the answer.
  wire::recycle(std::move(answer));
}

Status Connection::write(const wire::v1::Answer& answer) {
  const ByteView message = wire::encode_in_place(answer);
  QUORATE_CHECK(stream_->write_frame(
      message, [self = shared_from_this(), size = message.size()] { self->on_written(size); }));
  bytes_in_flight_ += message.size();
  return Done{};
}

void Connection::on_written(std::size_t size) {
  --calls_in_flight_;
  bytes_in_flight_ -= size;
  if (is_finishing_) {
    finish();
  } else {
    read();
  }
}

}  // namespace quorate::server
