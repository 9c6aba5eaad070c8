#include "platform/web/connection.h"

#include <openssl/err.h>
#include <algorithm>
#include <atomic>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <cstring>
#include <string>
#include <utility>

#include "platform/http/target.h"
#include "platform/text/lower_case.h"

namespace quorate::web {

namespace asio = boost::asio;
namespace beast = boost::beast;

namespace {

constexpr std::size_t first_read = 4096;
constexpr std::size_t kept_buffer = 16384;  // by a connection that idles
// A client that still sends while we close would lose the answer to a reset.
constexpr auto linger_for = std::chrono::seconds(1);
constexpr std::size_t linger_limit = std::size_t{1} << 20;

std::string address_of(const asio::generic::stream_protocol::socket& socket) {
  beast::error_code gone;
  const auto peer = socket.remote_endpoint(gone);
  if (!gone && peer.data()->sa_family == AF_UNIX) return std::string(http::local_peer);
  asio::ip::tcp::endpoint endpoint;
  if (!gone && peer.size() <= endpoint.capacity()) {
    std::memcpy(endpoint.data(), peer.data(), peer.size());
  }
  asio::ip::address address = endpoint.address();
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    address = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
  }
  return address.to_string();
}

std::string network_of_peer(const std::string& peer) {
  beast::error_code is_other;
  auto bytes = asio::ip::make_address_v6(peer, is_other).to_bytes();
  if (is_other) return peer;
  std::fill(bytes.begin() + 8, bytes.end(), std::uint8_t{0});
  return asio::ip::address_v6(bytes).to_string();
}

void read_fields(const beast::http::fields& fields, Request& request) {
  for (const auto& field : fields) {
    const std::string name = in_lower_case(std::string(field.name_string()));
    if (request.is_repeated(name)) continue;
    if (request.headers.try_emplace(name, std::string(field.value())).second) continue;
    request.headers.erase(name);
    request.repeated.insert(name);
  }
}

// Reply is copied by whoever keeps it; the last copy to die without an answer gives one.
class Once {
 public:
  explicit Once(std::function<void(Answer)> send) : send_(std::move(send)) {}
  ~Once() { answer({500, "text/plain; charset=utf-8", "no answer\n", {}}); }
  Once(const Once&) = delete;
  Once& operator=(const Once&) = delete;

  void answer(Answer answer) {
    if (!is_answered_.exchange(true)) send_(std::move(answer));
  }

 private:
  const std::function<void(Answer)> send_;
  std::atomic<bool> is_answered_{false};
};

// A header that a peer's text got into must not become two.
bool is_safe(std::string_view value) {
  return std::all_of(value.begin(), value.end(), [](char c) { return c >= 0x20 && c < 0x7f; });
}

bool is_plain_http(const beast::error_code& failed) {
  return failed.category() == asio::error::get_ssl_category() &&
         ERR_GET_REASON(static_cast<unsigned long>(failed.value())) == SSL_R_HTTP_REQUEST;
}

bool has_body(unsigned status) { return status != 204 && status != 304; }

}  // namespace

Connection::Connection(Stream::socket socket, const Settings& settings, Service& service)
    : stream_(std::move(socket)),
      transport_(stream_),
      tls_(settings.tls),
      limits_(settings.limits),
      service_(service),
      peer_(address_of(stream_.socket())),
      network_(network_of_peer(peer_)),
      buffer_(2 * std::max(limits_.header_bytes, first_read)) {}

void Connection::start(std::function<void()> ended) {
  ended_ = std::move(ended);
  open([this] { wait(); });
}

void Connection::dismiss(Answer answer, std::function<void()> ended) {
  ended_ = std::move(ended);
  is_last_ = true;
  open([this, answer = std::move(answer)] { write(answer); });
}

void Connection::open(std::function<void()> opened) {
  beast::error_code ignored;
  stream_.socket().set_option(asio::ip::tcp::no_delay(true), ignored);
  if (!tls_) return opened();
  is_shaking_hands_ = true;
  idle_since_ = Clock::now();
  stream_.expires_after(limits_.handshake);
  transport_.secure(tls_->context())
      .async_handshake(asio::ssl::stream_base::server,
                       [self = shared_from_this(), opened = std::move(opened)](ErrorCode failed) {
                         self->is_shaking_hands_ = false;
                         self->idle_since_.reset();
                         if (!failed) return opened();
                         if (!is_plain_http(failed)) return self->end();
                         self->transport_.fall_back();
                         self->refuse(400, "this port speaks TLS: use https://");
                       });
}

void Connection::finish() {
  is_finishing_ = true;
  if (idle_since_) close();
}

// Whatever is under way then fails, and ends the connection.
void Connection::close() { stream_.close(); }

void Connection::abandon() {
  ended_ = nullptr;
  stream_.close();
}

void Connection::wait() {
  parser_.reset();
  request_ = {};
  if (buffer_.size() > 0) return read_header();  // pipelined
  if (buffer_.capacity() > kept_buffer) buffer_.shrink_to_fit();
  idle_since_ = Clock::now();
  stream_.expires_after(limits_.idle);
  transport_.async_read_some(buffer_.prepare(first_read),
                             [self = shared_from_this()](ErrorCode failed, std::size_t size) {
                               self->idle_since_.reset();
                               if (failed) return self->end();
                               self->buffer_.commit(size);
                               self->read_header();
                             });
}

void Connection::read_header() {
  stream_.expires_after(limits_.request);
  gather_header();
}

// Until all of it is there. Beast's own limit does not count the fields that it has read already.
void Connection::gather_header() {
  const std::string_view gathered(static_cast<const char*>(buffer_.data().data()), buffer_.size());
  if (gathered.substr(0, limits_.header_bytes).find("\r\n\r\n") != gathered.npos) {
    return parse_header();
  }
  if (gathered.size() >= limits_.header_bytes)
    return on_unreadable(beast::http::error::header_limit);
  transport_.async_read_some(buffer_.prepare(first_read),
                             [self = shared_from_this()](ErrorCode failed, std::size_t size) {
                               if (failed) return self->end();
                               self->buffer_.commit(size);
                               self->gather_header();
                             });
}

void Connection::parse_header() {
  parser_.emplace();
  parser_->header_limit(static_cast<std::uint32_t>(limits_.header_bytes));
  parser_->body_limit(limits_.body_bytes);
  ErrorCode failed;
  buffer_.consume(parser_->put(buffer_.data(), failed));  // the header, and nothing behind it
  on_header(failed);
}

void Connection::on_unreadable(ErrorCode failed) {
  using beast::http::error;
  if (failed == error::header_limit)
    return refuse(431,
                  "the header is larger than " + std::to_string(limits_.header_bytes) + " bytes");
  if (failed == error::body_limit)
    return refuse(413, "the body is larger than " + std::to_string(limits_.body_bytes) + " bytes");
  const bool is_gone = failed == error::end_of_stream || failed == error::partial_message ||
                       failed.category() != make_error_code(error::bad_line_ending).category();
  if (is_gone) return end();
  refuse(400, "this request can't be read: " + failed.message());
}

void Connection::on_header(ErrorCode failed) {
  if (failed) return on_unreadable(failed);
  const auto& message = parser_->get();
  // Now, and not when the body is there: trailers would be added to them.
  read_fields(message.base(), request_);
  const bool needs_host = message.version() >= 11;
  if (request_.is_repeated("host") || (needs_host && !request_.headers.contains("host"))) {
    return refuse(400, "a request needs exactly one Host");
  }
  // Envoy asks a gateway about a request by its path. No page of ours has an escape in its own.
  const auto target = http::parse_target(
      std::string_view(message.target().data(), message.target().size()), http::EscapedSlash::kept);
  if (!target) return refuse(400, "the path is too long, or has more than one reading");
  request_.method = std::string(message.method_string());
  request_.path = target->path;
  request_.query = target->query;
  request_.target = std::string(message.target());
  request_.peer = peer_;
  go_on();
}

void Connection::go_on() {
  if (parser_->is_done() || request_.header("expect") != "100-continue") return read_body();
  static constexpr std::string_view go = "HTTP/1.1 100 Continue\r\n\r\n";
  asio::async_write(transport_, asio::buffer(go.data(), go.size()),
                    [self = shared_from_this()](ErrorCode failed, std::size_t) {
                      if (failed) return self->end();
                      self->read_body();
                    });
}

void Connection::read_body() {
  if (parser_->is_done()) return hand_over();
  beast::http::async_read(transport_, buffer_, *parser_,
                          [self = shared_from_this()](ErrorCode failed, std::size_t) {
                            if (failed) return self->on_unreadable(failed);
                            self->hand_over();
                          });
}

void Connection::hand_over() {
  stream_.expires_never();
  waits_for_service_ = true;
  is_head_ = parser_->get().method() == beast::http::verb::head;
  is_last_ = !parser_->keep_alive();
  request_.body = std::move(parser_->get().body());
  const auto once = std::make_shared<Once>([self = shared_from_this()](Answer answer) {
    asio::post(self->stream_.get_executor(), [self, answer = std::move(answer)]() mutable {
      self->on_answer(std::move(answer));
    });
  });
  service_.answer(std::move(request_), [once](Answer answer) { once->answer(std::move(answer)); });
}

void Connection::on_answer(Answer answer) {
  waits_for_service_ = false;
  is_last_ = is_last_ || is_finishing_;
  write(std::move(answer));
}

void Connection::refuse(unsigned status, const std::string& why) {
  is_last_ = true;
  is_head_ = false;
  lingered_bytes_ = 1;
  write(service_.refusal(status, why));
}

void Connection::write(Answer answer) {
  const bool is_whole =
      is_safe(answer.type) && std::ranges::all_of(answer.headers, [](const auto& header) {
        return is_safe(header.first) && is_safe(header.second);
      });
  if (!is_whole) answer = {500, "text/plain; charset=utf-8", "no answer\n", {}};
  response_ = Response(beast::http::int_to_status(answer.status), 11);
  response_.result(answer.status);
  if (!answer.type.empty() && has_body(answer.status)) {
    response_.set(beast::http::field::content_type, answer.type);
  }
  for (const auto& [name, value] : answer.headers) response_.insert(name, value);
  response_.keep_alive(!is_last_);
  if (has_body(answer.status)) {
    response_.body() = std::move(answer.body);
    response_.content_length(response_.body().size());
  }
  stream_.expires_after(limits_.request);
  const auto written = [self = shared_from_this()](ErrorCode failed, std::size_t) {
    self->on_written(failed);
  };
  serializer_.emplace(response_);
  if (is_head_) {
    beast::http::async_write_header(transport_, *serializer_, written);
  } else {
    beast::http::async_write(transport_, *serializer_, written);
  }
}

void Connection::on_written(ErrorCode failed) {
  serializer_.reset();
  response_ = {};
  if (failed) return end();
  if (!is_last_ && !is_finishing_) return wait();
  Transport::Secured* const secured = transport_.secured();
  if (secured == nullptr) return stop_sending();
  // Sends close_notify, and does not wait for the client's.
  SSL_set_shutdown(secured->native_handle(), SSL_RECEIVED_SHUTDOWN);
  stream_.expires_after(linger_for);
  secured->async_shutdown([self = shared_from_this()](ErrorCode) { self->stop_sending(); });
}

void Connection::stop_sending() {
  beast::error_code ignored;
  stream_.socket().shutdown(Stream::socket::shutdown_send, ignored);
  stream_.expires_after(linger_for);
  idle_since_ = Clock::now();
  linger();
}

void Connection::linger() {
  if (is_finishing_ || lingered_bytes_ > linger_limit) return end();
  buffer_.clear();
  stream_.async_read_some(buffer_.prepare(first_read),
                          [self = shared_from_this()](ErrorCode failed, std::size_t size) {
                            if (failed) return self->end();
                            self->lingered_bytes_ += size;
                            self->linger();
                          });
}

void Connection::end() {
  stream_.close();
  if (ended_) std::exchange(ended_, {})();
}

}  // namespace quorate::web
