// A connection's bytes, in the clear or in TLS, as one stream for Beast. Inside platform/net only.

#pragma once

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/beast/ssl/ssl_stream.hpp>
#include <optional>
#include <utility>

namespace quorate::web {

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

}  // namespace quorate::web
