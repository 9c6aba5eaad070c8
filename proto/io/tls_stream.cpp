#include "proto/io/tls_stream.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/sslerr.h>

#include <boost/asio/buffer.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "proto/encoding/protocol.h"

namespace quorate::io {

namespace asio = boost::asio;

namespace {

constexpr std::size_t length_size = 4;  // in front of each message

// Whether the peer can hear nothing more. It must not be read from again: Asio waits for a change
// of the socket, and after its end there is none.
bool is_gone(boost::system::error_code failed) {
  return failed == asio::error::eof || failed == asio::ssl::error::stream_truncated ||
         failed == asio::error::connection_reset || failed == asio::error::broken_pipe;
}

}  // namespace

std::shared_ptr<TlsStream> TlsStream::make(Tcp::socket socket, const TlsContext& context,
                                           Deadlines deadlines, PeerCheck check) {
  return std::shared_ptr<TlsStream>(
      new TlsStream(std::move(socket), context, deadlines, std::move(check)));
}

TlsStream::TlsStream(Tcp::socket socket, const TlsContext& context, Deadlines deadlines,
                     PeerCheck check)
    : tls_role_(context.tls_role()),
      identity_(context.identity()),
      deadlines_(deadlines),
      validation_{std::move(check), std::nullopt, std::nullopt},
      tls_(std::move(socket), *context.tls_),
      reading_(tls_.get_executor()),
      writing_(tls_.get_executor()),
      idle_(tls_.get_executor()) {
  attach(tls_.native_handle(), validation_);
  ErrorCode ignored;  // only speed is lost: a signature is two small messages
  tls_.next_layer().set_option(Tcp::no_delay(true), ignored);
}

// ---- The handshake

void TlsStream::handshake(std::function<void(Status)> done) {
  QUORATE_INVARIANT(!handshake_done_ && !validation_.key);
  handshake_done_ = std::move(done);
  arm(reading_, deadlines_.handshake,
      [this] { end({Code::timed_out, "the TLS handshake took too long"}); });
  tls_.async_handshake(
      tls_role_ == TlsRole::node ? asio::ssl::stream_base::server : asio::ssl::stream_base::client,
      [self = shared_from_this()](ErrorCode failed) { self->on_handshake(failed); });
}

Status TlsStream::validate_handshake(ErrorCode failed) {
  if (failed) return Unexpected(explain(failed));
  if (!validation_.key) return fail(Code::not_pinned, "the peer presented no certificate");
  QUORATE_TRY(protocol_, agreed_protocol(tls_.native_handle()));
  return Done{};
}

void TlsStream::on_handshake(ErrorCode failed) {
  if (end_) return;
  reading_.cancel();
  if (Status verdict = validate_handshake(failed); !verdict) {
    end_ = verdict.error();
    // The peer must be able to read our alert, and counts as a handshake under way until then.
    closed_ = [done = std::exchange(handshake_done_, {})](const Error& reason) {
      done(Unexpected(reason));
    };
    arm(writing_, deadlines_.linger, [this] { close_socket(); });
    if (is_gone(failed)) {
      close_socket();
    } else {
      linger();
    }
    return;
  }
  last_frame_ = Clock::now();
  watch_idleness();
  std::exchange(handshake_done_, {})(Done{});
}

// ---- Reading

void TlsStream::read_frame(std::function<void(Result<Bytes>)> done) {
  QUORATE_INVARIANT(!read_done_);
  read_done_ = std::move(done);
  if (end_) {
    answer_read(Unexpected(*end_));
    return;
  }
  if (is_delivering_) return;  // deliver_frames() goes on by itself
  if (frames_.is_inside_frame()) {
    asio::post(tls_.get_executor(), [self = shared_from_this()] { self->deliver_frames(); });
  } else {
    read_some();
  }
}

Result<std::optional<Bytes>> TlsStream::next_frame() {
  QUORATE_TRY(std::optional<Bytes> next, frames_.next());
  const std::size_t framed = next ? length_size + next->size() : undelivered_;
  if (next) undelivered_ -= framed;
  if (framed > length_size + longest_message_) {
    return fail(Code::too_large, "the peer sent a frame of more than " +
                                     std::to_string(longest_message_) + " bytes");
  }
  return next;
}

// All that have come, for as long as the reader asks for the next: those of one TLS record at most.
// In a loop, so that a peer that sends a thousand frames at once does not nest a thousand calls.
void TlsStream::deliver_frames() {
  const Clock::time_point now = Clock::now();
  is_delivering_ = true;
  while (read_done_ && !end_) {
    Result<std::optional<Bytes>> next = next_frame();
    if (next && !*next) {
      read_some();
      break;
    }
    if (std::exchange(is_frame_timed_, false)) reading_.cancel();
    if (!next) {
      answer_read(Unexpected(std::move(next).error()));
      break;
    }
    last_frame_ = now;
    std::exchange(read_done_, {})(**std::move(next));
  }
  is_delivering_ = false;
}

// By way of the queue, so that no caller is called back inside its own call.
void TlsStream::answer_read(Result<Bytes> result) {
  asio::post(tls_.get_executor(), [self = shared_from_this(), done = std::exchange(read_done_, {}),
                                   result = std::move(result)] { done(result); });
}

void TlsStream::read_some() {
  if (frames_.is_inside_frame() && (!is_frame_timed_ || QUORATE_PLANTED(deadline_per_byte))) {
    is_frame_timed_ = true;
    arm(reading_, deadlines_.frame,
        [this] { end({Code::timed_out, "the peer began a frame and did not end it in time"}); });
  }
  tls_.async_read_some(asio::buffer(chunk_),
                       [self = shared_from_this()](ErrorCode failed, std::size_t size) {
                         self->on_read(failed, size);
                       });
}

void TlsStream::on_read(ErrorCode failed, std::size_t size) {
  if (end_) {
    if (failed) close_socket();  // nobody is left to say goodbye to
    return;
  }
  if (failed) {
    end(explain(failed));
    return;
  }
  frames_.feed(ByteView(chunk_).first(size));
  undelivered_ += size;
  deliver_frames();
}

// ---- Writing

Status TlsStream::write_frame(ByteView message, std::function<void()> written) {
  if (end_) return Unexpected(*end_);
  if (!outgoing_.empty() &&
      outgoing_.back().frames.size() + length_size + message.size() <= chunk_size) {
    QUORATE_CHECK(wire::append_frame(outgoing_.back().frames, message));
  } else {
    QUORATE_TRY(Bytes frame, wire::frame(message));
    outgoing_.push_back({std::move(frame), {}});
  }
  if (written) outgoing_.back().written.push_back(std::move(written));
  if (!std::exchange(is_writing_, true)) {
    is_write_posted_ = true;
    asio::post(tls_.get_executor(), [self = shared_from_this()] { self->begin_writing(); });
  }
  return Done{};
}

void TlsStream::begin_writing() {
  if (std::exchange(is_write_posted_, false) && !is_socket_closed_) write_next();
}

void TlsStream::write_next() {
  is_writing_ = true;
  Outgoing next = std::move(outgoing_.front());
  outgoing_.pop_front();
  write_began_ = Clock::now();
  if (!is_writing_watched_) watch_writing();
  const auto bytes = asio::buffer(next.frames);
  // The handler owns the frames: the operation may look at them even after the socket was closed.
  asio::async_write(tls_, bytes,
                    [self = shared_from_this(), next = std::move(next)](
                        ErrorCode failed, std::size_t) { self->on_written(failed, next); });
}

void TlsStream::on_written(ErrorCode failed, const Outgoing& sent) {
  if (is_socket_closed_) return;
  if (failed) {
    // Why the peer hung up may still wait to be read (an alert). So the reader reports, if there
    // is one; `is_writing_` stays, and nothing is written any more.
    if (read_done_) {
      arm(writing_, deadlines_.linger, [this, why = explain(failed)] { end(why); });
    } else {
      end(explain(failed));
    }
    return;
  }
  is_writing_ = false;
  last_frame_ = Clock::now();
  if (!outgoing_.empty()) {
    write_next();
  } else if (end_) {
    send_shutdown();
  }
  for (const auto& written : sent.written) written();
}

// ---- The end

void TlsStream::close(Error reason) {
  begin_writing();  // what was queued in this very turn leaves, if the socket takes it at once
  end(std::move(reason));
}

void TlsStream::close_after_writing(Error reason) {
  QUORATE_INVARIANT(!handshake_done_);
  if (end_) return;
  end_ = std::move(reason);
  reading_.cancel();
  idle_.cancel();
  if (read_done_) answer_read(Unexpected(*end_));
  if (!is_writing_) send_shutdown();
}

void TlsStream::send_shutdown() {
  arm(writing_, deadlines_.linger, [this] { close_socket(); });
  tls_.async_shutdown([self = shared_from_this()](ErrorCode failed) {
    if (!failed || is_gone(failed)) {
      self->close_socket();  // the peer said goodbye too
    } else {
      self->linger();
    }
  });
}

// A socket that is closed while the peer still sends answers with a reset, and a reset can
// overtake our last words. So the peer hears that we are done, and what it had begun to send is
// read and forgotten, until it closes too or the goodbye's deadline passes.
void TlsStream::linger() {
  if (is_socket_closed_) return;
  ErrorCode ignored;
  tls_.next_layer().shutdown(Tcp::socket::shutdown_send, ignored);
  tls_.next_layer().async_read_some(asio::buffer(chunk_),
                                    [self = shared_from_this()](ErrorCode failed, std::size_t) {
                                      if (failed) {
                                        self->close_socket();
                                      } else {
                                        self->linger();
                                      }
                                    });
}

// `end_` is set before.
void TlsStream::close_socket() {
  if (std::exchange(is_socket_closed_, true)) return;
  reading_.cancel();
  writing_.cancel();
  idle_.cancel();
  outgoing_.clear();
  ErrorCode ignored;  // there is nothing left to do about it
  tls_.next_layer().close(ignored);
  if (closed_) {
    asio::post(tls_.get_executor(), [self = shared_from_this(),
                                     closed = std::exchange(closed_, {})] { closed(*self->end_); });
  }
}

void TlsStream::end(Error reason) {
  if (!end_) end_ = std::move(reason);
  if (read_done_) answer_read(Unexpected(*end_));
  if (handshake_done_) {
    asio::post(tls_.get_executor(), [done = std::exchange(handshake_done_, {}), error = *end_] {
      done(Unexpected(error));
    });
  }
  close_socket();
}

// ---- Deadlines and reasons

void TlsStream::watch_idleness() {
  arm(idle_, last_frame_ + deadlines_.idle - Clock::now(), [this] {
    if (end_) return;
    if (Clock::now() < last_frame_ + deadlines_.idle) return watch_idleness();
    end({Code::timed_out, "the connection was idle for too long"});
  });
}

void TlsStream::watch_writing() {
  is_writing_watched_ = true;
  arm(writing_, write_began_ + deadlines_.frame - Clock::now(), [this] {
    is_writing_watched_ = false;
    if (!is_writing_ || is_write_posted_) return;
    if (Clock::now() < write_began_ + deadlines_.frame) return watch_writing();
    end({Code::timed_out, "the peer did not read a frame in time"});
  });
}

void TlsStream::arm(asio::steady_timer& timer, Clock::duration after,
                    std::function<void()> expired) {
  timer.expires_after(after);
  timer.async_wait(
      [self = shared_from_this(), &timer, expired = std::move(expired)](ErrorCode cancelled) {
        // A timer may have fired, and been set anew, before this handler had its turn.
        if (cancelled || timer.expiry() > asio::steady_timer::clock_type::now()) return;
        if (!self->is_socket_closed_) expired();
      });
}

Error TlsStream::explain(ErrorCode failed) const {
  if (validation_.refusal) return *validation_.refusal;
  if (failed.category() == asio::error::get_ssl_category() &&
      ERR_GET_REASON(static_cast<unsigned>(failed.value())) == SSL_R_SSLV3_ALERT_BAD_CERTIFICATE) {
    const std::string own_identity = to_hex(identity_.bytes());
    return {Code::not_pinned,
            tls_role_ == TlsRole::client
                ? reasons::unknown_client + (", whose identity key is " + own_identity)
                : "the client does not accept this node's identity key, " + own_identity};
  }
  if (failed == asio::error::eof || failed == asio::ssl::error::stream_truncated) {
    return {Code::unreachable, "the peer closed the connection"};
  }
  return {Code::unreachable, "the connection broke: " + failed.message()};
}

}  // namespace quorate::io
