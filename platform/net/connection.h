// One client's connection: reads a request, gives it to the Service, writes the answer, reads the
// next. Inside platform/net only.

#pragma once

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/ssl/ssl_stream.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "platform/net/server.h"

namespace quorate::net {

// A connection's bytes, in the clear or in TLS, as one stream for Beast. Inside platform/net only.

class Transport {
 public:
  using Plain = boost::asio::generic::stream_protocol::socket;
  using Secured = boost::beast::ssl_stream<Plain&>;
  using executor_type = Plain::executor_type;

  explicit Transport(Plain& plain) : plain_(plain) {}

  Secured& secure(boost::asio::ssl::context& context) {
    is_secured_ = true;
    return secured_.emplace(plain_, context);
  }
  // For a client that turned out to speak plain HTTP.
  void fall_back() { is_secured_ = false; }
  Secured* secured() { return is_secured_ ? &*secured_ : nullptr; }

  executor_type get_executor() { return plain_.get_executor(); }

  template <typename Buffers, typename Handler>
  void async_read_some(const Buffers& buffers, Handler&& handler) {
    if (is_secured_) return secured_->async_read_some(buffers, std::forward<Handler>(handler));
    plain_.async_read_some(buffers, std::forward<Handler>(handler));
  }
  template <typename Buffers, typename Handler>
  void async_write_some(const Buffers& buffers, Handler&& handler) {
    if (is_secured_) return secured_->async_write_some(buffers, std::forward<Handler>(handler));
    plain_.async_write_some(buffers, std::forward<Handler>(handler));
  }

 private:
  Plain& plain_;
  std::optional<Secured> secured_;
  bool is_secured_ = false;
};

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  using Clock = std::chrono::steady_clock;

  using Stream = boost::asio::generic::stream_protocol;

  Connection(Stream::socket socket, const Settings& settings, Service& service);

  // `ended` is called once, when nothing is left of the connection.
  void start(std::function<void()> ended);
  // Says this, whatever the client wants, and closes.
  void dismiss(Answer answer, std::function<void()> ended);
  // Since when nothing was asked; none while a request is read or answered.
  std::optional<Clock::time_point> idle_since() const { return idle_since_; }
  bool is_shaking_hands() const { return is_shaking_hands_; }
  bool waits_for_service() const { return waits_for_service_; }
  Clock::time_point accepted() const { return accepted_; }
  // The peer's IPv4 address, or the first 64 bits of its IPv6 address.
  const std::string& network() const { return network_; }
  // Closes when what is in flight is answered.
  void finish();
  void close();
  // Closes, and never says that it ended: its owner is about to go.
  void abandon();

 private:
  using Parser = boost::beast::http::request_parser<boost::beast::http::string_body>;
  using ErrorCode = boost::beast::error_code;

  void close_after(Clock::duration timeout);
  void watch_deadline();
  void open(std::function<void()> opened);
  void wait();
  void read_header();
  void gather_header();
  void parse_header();
  void on_header(ErrorCode failed);
  void go_on();
  void read_body();
  void hand_over();
  void on_answer(Answer answer);
  void on_unreadable(ErrorCode failed);
  void refuse(unsigned status, const std::string& reason);
  void write(Answer answer);
  void on_written(ErrorCode failed);
  void stop_sending();
  void linger();
  void end();

  Transport::Plain socket_;
  Transport transport_;
  // Each request moves the deadline three times, which costs much less than moving a timer.
  Clock::time_point deadline_ = Clock::time_point::max();
  boost::asio::steady_timer watch_;  // rings at the deadline, or earlier
  const std::optional<Tls> tls_;
  const Limits limits_;
  Service& service_;
  std::string peer_;
  const std::string network_;
  const Clock::time_point accepted_ = Clock::now();
  boost::beast::flat_buffer buffer_;
  std::optional<Parser> parser_;
  Request request_;
  std::string written_;  // the answer that is on its way
  std::function<void()> ended_;
  std::optional<Clock::time_point> idle_since_;
  std::size_t lingered_bytes_ = 0;
  bool is_shaking_hands_ = false;
  bool waits_for_service_ = false;
  bool is_head_ = false;
  bool is_last_ = false;  // the answer in hand closes the connection
  bool is_finishing_ = false;
};

}  // namespace quorate::net
