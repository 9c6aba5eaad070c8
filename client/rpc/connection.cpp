#include "client/rpc/connection.h"

#include <boost/asio/connect.hpp>
#include <boost/asio/post.hpp>
#include <utility>

#include "client/rpc/answer.h"
#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "platform/os/clock.h"
#include "proto/wire/decode.h"
#include "proto/wire/spare_messages.h"

namespace quorate::rpc {

namespace asio = boost::asio;

std::shared_ptr<Connection> Connection::open(asio::io_context& io, const io::TlsContext& context,
                                             Peer peer, Deadlines deadlines, Opened opened) {
  std::shared_ptr<Connection> connection(
      new Connection(io, context, std::move(peer), deadlines, std::move(opened)));
  connection->look_up();
  return connection;
}

Connection::Connection(asio::io_context& io, const io::TlsContext& context, Peer peer,
                       Deadlines deadlines, Opened opened)
    : io_(io),
      context_(context),
      peer_(std::move(peer)),
      deadlines_(deadlines),
      opened_(std::move(opened)),
      resolver_(io),
      socket_(io),
      connecting_(io) {
  QUORATE_INVARIANT(context_.tls_role() == io::TlsRole::client);
}

// ---- Opening

void Connection::look_up() {
  connecting_.expires_after(deadlines_.connect);
  connecting_.async_wait([self = shared_from_this()](ErrorCode cancelled) {
    if (cancelled || !self->opened_) return;
    self->end({Code::unreachable, self->name() + " did not answer within " +
                                      std::to_string(self->deadlines_.connect.count()) + " ms"});
  });
  ErrorCode no_address;
  const auto address = asio::ip::make_address(peer_.host, no_address);
  if (!no_address) {
    connect(Tcp::resolver::results_type::create(Tcp::endpoint(address, peer_.port), peer_.host,
                                                std::to_string(peer_.port)));
    return;
  }
  resolver_.async_resolve(
      peer_.host, std::to_string(peer_.port),
      [self = shared_from_this()](ErrorCode failed, const Tcp::resolver::results_type& found) {
        if (self->end_) return;
        if (failed) {
          self->end({Code::unreachable, "looking up " + self->name() + ": " + failed.message()});
        } else {
          self->connect(found);
        }
      });
}

void Connection::connect(const Tcp::resolver::results_type& endpoints) {
  asio::async_connect(socket_, endpoints,
                      [self = shared_from_this()](ErrorCode failed, const Tcp::endpoint&) {
                        if (self->end_) return;
                        if (failed) {
                          self->end({Code::unreachable, self->name() + ": " + failed.message()});
                        } else {
                          self->shake_hands();
                        }
                      });
}

void Connection::shake_hands() {
  const auto check = [name = name(), wanted = peer_.identity](const ed25519::Point& key) -> Status {
    if (!wanted || key == *wanted) return Done{};
    return fail(Code::not_pinned, "the node at " + name + " has the identity key " +
                                      to_hex(key.bytes()) + "; the roster says " +
                                      to_hex(wanted->bytes()));
  };
  stream_ = io::TlsStream::make(std::move(socket_), context_, deadlines_.channel, check);
  stream_->handshake([self = shared_from_this()](const Status& done) { self->on_opened(done); });
}

void Connection::on_opened(const Status& done) {
  if (end_) return;
  if (!done) {
    Error error = done.error();
    if (error.code != Code::not_pinned) error = {Code::unreachable, name() + ": " + error.message};
    end(std::move(error));
    return;
  }
  connecting_.cancel();
  // What the channel says of its end is what every ask gets.
  stream_->when_closed([self = shared_from_this()](const Error& error) {
    self->end({error.code == Code::timed_out ? Code::unreachable : error.code,
               self->name() + ": " + error.message});
  });
  read();  // from the first moment: the node may have turned us away
  std::exchange(opened_, {})(Done{});
}

// ---- Asking

void Connection::call(wire::v1::Ask call, std::chrono::milliseconds deadline, Answered answered) {
  const std::uint64_t id = ++last_id_;
  call.set_id(id);
  PendingCall& pending = open_.try_emplace(open_.end(), id, io_)->second;
  pending.answered = std::move(answered);
  pending.timeout = deadline;
  pending.deadline.after(deadline, [this, id] { give_up(id); });
  QUORATE_INVARIANT(stream_ != nullptr && !opened_);
  if (call.has_describe() && !end_ && protocol() >= encoding::Protocol::v3) {
    // Here, and not where the ask is made: it may have waited long for this connection.
    call.mutable_describe()->set_time_s(unix_s());
    for (const std::string_view feature :
         {encoding::access_v2_feature, encoding::accounts_feature, encoding::cards_feature,
          encoding::changes_feature, encoding::details_feature, encoding::integrations_feature,
          encoding::replicas_feature}) {
      call.mutable_describe()->add_features(std::string(feature));
    }
  }
  Status queued =
      end_ ? Status(Unexpected(*end_)) : stream_->write_frame(wire::encode_in_place(call));
  wire::recycle(std::move(call));
  if (!queued) {
    asio::post(io_, [self = shared_from_this(), id, why = std::move(queued).error()] {
      self->answer(id, Unexpected(why));
    });
  }
}

void Connection::read() {
  stream_->read_frame([self = shared_from_this()](const Result<Bytes>& frame) {
    if (self->end_) return;
    if (!frame) {
      // A form error leaves the channel open, and the rest closes it: then this does nothing.
      self->stream_->close(frame.error());
      return;
    }
    Result<wire::v1::Answer> answer = wire::decode_answer(*frame);
    if (!answer) {
      self->stream_->close(answer.error());
      return;
    }
    self->on_answer(*std::move(answer));
    if (self->is_open()) self->read();
  });
}

void Connection::on_answer(wire::v1::Answer answer_of_node) {
  const std::uint64_t id = answer_of_node.id();
  if (id == 0) {
    const wire::v1::Refused& refused = answer_of_node.refused();
    stream_->close({code_of_number(refused.code()).value_or(Code::malformed),
                    "the node closes the connection: " + printable(refused.reason())});
  } else if (id > last_id_) {
    stream_->close({Code::malformed, "the node sent a response that matches no request"});
  } else {
    // Answered twice, or too late: nobody waits any more.
    answer(id, std::move(answer_of_node));
  }
}

void Connection::give_up(std::uint64_t id) {
  const auto pending = open_.find(id);
  if (pending == open_.end()) return;
  const auto self = shared_from_this();  // who is told may let go of it
  answer(id, fail(Code::timed_out, name() + " gave no answer within " +
                                       std::to_string(pending->second.timeout.count()) + " ms"));
}

void Connection::answer(std::uint64_t id, Result<wire::v1::Answer> result) {
  const auto found = open_.find(id);
  if (found == open_.end()) return;
  const Answered answered = std::move(found->second.answered);
  open_.erase(found);  // and its timer
  answered(result);
  if (result) wire::recycle(*std::move(result));
}

// ---- Ending

void Connection::close() { end({Code::unreachable, "the connection was closed"}); }

void Connection::end(Error error) {
  if (end_) return;
  end_ = std::move(error);
  connecting_.cancel();
  resolver_.cancel();
  ErrorCode ignored;
  socket_.close(ignored);
  if (stream_) stream_->close(*end_);
  asio::post(io_, [self = shared_from_this()] {
    if (self->opened_) std::exchange(self->opened_, {})(Unexpected(*self->end_));
    // Whoever asks again from within gets its error by another turn of the queue.
    for (const auto& [id, call] : std::exchange(self->open_, {})) {
      call.answered(Unexpected(*self->end_));
    }
  });
}

}  // namespace quorate::rpc
