#include "platform/net/connection.h"

#include <openssl/err.h>
#include <algorithm>
#include <array>
#include <atomic>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <boost/beast/http/status.hpp>
#include <cstring>
#include <ctime>

#include "platform/http/message.h"
#include "platform/text/strings.h"

namespace quorate::net {

namespace asio = boost::asio;
namespace beast = boost::beast;

namespace {

constexpr std::size_t first_read = 4096;
constexpr std::size_t usual_head_bytes = 256;
constexpr std::size_t idle_buffer_size = 16384;  // by a connection that idles
// A client that still sends while we close would lose the answer to a reset.
constexpr auto linger_for = std::chrono::seconds(1);
constexpr std::size_t linger_limit = std::size_t{1} << 20;

std::string address_of(const asio::generic::stream_protocol::socket& socket) {
  beast::error_code error;
  const auto peer = socket.remote_endpoint(error);
  if (!error && peer.data()->sa_family == AF_UNIX) return std::string(http::local_peer);
  asio::ip::tcp::endpoint endpoint;
  if (!error && peer.size() <= endpoint.capacity()) {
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
    const std::string name =
        in_lower_case({field.name_string().data(), field.name_string().size()});
    if (request.is_repeated(name)) continue;
    if (request.headers.try_emplace(name, field.value().data(), field.value().size()).second)
      continue;
    request.headers.erase(name);
    request.repeated.insert(name);
  }
}

// Reply is copied by whoever keeps it; the last copy to die without an answer gives one.
class Once {
 public:
  explicit Once(std::function<void(Answer)> send) : send_(std::move(send)) {}
  ~Once() {
    if (!is_answered_) send_({500, "text/plain; charset=utf-8", "no answer\n", {}});
  }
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

std::string_view http_date() {
  thread_local std::time_t last = 0;
  thread_local std::array<char, 32> text{};
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  if (std::exchange(last, now) != now && gmtime_r(&now, &parts) != nullptr)
    (void)std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT", &parts);
  return text.data();
}

// RFC 9112, section 6. Beast takes a coding that it does not know for a request without a body, and
// would read the body as the next request.
bool has_one_framing(const Request& request, unsigned version) {
  if (request.is_repeated("transfer-encoding") || request.is_repeated("content-length"))
    return false;
  const auto length = request.header("content-length");
  if (const auto coding = request.header("transfer-encoding"))
    return !length && version >= 11 && in_lower_case(*coding) == "chunked";
  return !length || (!length->empty() && length->find_first_not_of("0123456789") == length->npos);
}

// RFC 9112, section 3.2.2: the authority of an absolute target takes the place of Host.
void take_authority(Request& request) {
  std::string& target = request.target;
  const std::string scheme = in_lower_case(target.substr(0, target.find('/')));
  if ((scheme != "http:" && scheme != "https:") || target.compare(scheme.size(), 2, "//") != 0)
    return;
  const std::size_t begin = scheme.size() + 2;
  const std::size_t end = std::min(target.find_first_of("/?", begin), target.size());
  if (end == begin) return;
  request.headers["host"] = target.substr(begin, end - begin);
  target.erase(0, end);
  if (!target.starts_with('/')) target.insert(target.begin(), '/');
}

// Not by Beast's serializer, which costs more than sending does.
std::string head_of(const Answer& answer, bool is_last) {
  const auto reason = beast::http::obsolete_reason(beast::http::int_to_status(answer.status));
  std::string head;
  head.reserve(usual_head_bytes);
  head.append("HTTP/1.1 ").append(std::to_string(answer.status)).append(" ");
  head.append(reason.data(), reason.size()).append("\r\n");
  const auto add = [&head](std::string_view name, std::string_view value) {
    head.append(name).append(": ").append(value).append("\r\n");
  };
  add("Date", http_date());
  if (!answer.type.empty() && has_body(answer.status)) add("Content-Type", answer.type);
  for (const auto& [name, value] : answer.headers) add(name, value);
  if (is_last) add("Connection", "close");
  if (has_body(answer.status)) add("Content-Length", std::to_string(answer.body.size()));
  head.append("\r\n");
  return head;
}

}  // namespace

Connection::Connection(Stream::socket socket, const Settings& settings, Service& service)
    : socket_(std::move(socket)),
      transport_(socket_),
      watch_(socket_.get_executor(), deadline_),
      tls_(settings.tls),
      limits_(settings.limits),
      service_(service),
      peer_(address_of(socket_)),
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

void Connection::close_after(Clock::duration timeout) {
  deadline_ = Clock::now() + timeout;
  if (deadline_ < watch_.expiry()) watch_deadline();
}

void Connection::watch_deadline() {
  if (!socket_.is_open()) return;
  watch_.expires_at(deadline_);
  watch_.async_wait([weak = weak_from_this()](ErrorCode cancelled) {
    const auto self = weak.lock();
    if (cancelled || !self) return;
    if (Clock::now() < self->deadline_) return self->watch_deadline();
    self->close();
  });
}

void Connection::open(std::function<void()> opened) {
  beast::error_code ignored;
  socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
  if (!tls_) return opened();
  is_shaking_hands_ = true;
  idle_since_ = Clock::now();
  close_after(limits_.handshake);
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
void Connection::close() {
  beast::error_code ignored;
  socket_.close(ignored);
  watch_.cancel();
}

void Connection::abandon() {
  ended_ = nullptr;
  close();
}

void Connection::wait() {
  request_ = {};
  if (buffer_.size() > 0) return read_header();  // pipelined
  if (buffer_.capacity() > idle_buffer_size) buffer_.shrink_to_fit();
  idle_since_ = Clock::now();
  close_after(limits_.idle);
  transport_.async_read_some(buffer_.prepare(first_read),
                             [self = shared_from_this()](ErrorCode failed, std::size_t size) {
                               self->idle_since_.reset();
                               if (failed) return self->end();
                               self->buffer_.commit(size);
                               self->read_header();
                             });
}

void Connection::read_header() {
  close_after(limits_.request);
  gather_header();
}

// Until all of it is there. Beast's own limit does not count the fields that it has read already.
void Connection::gather_header() {
  std::string_view gathered(static_cast<const char*>(buffer_.data().data()), buffer_.size());
  for (; gathered.starts_with("\r\n"); gathered.remove_prefix(2)) buffer_.consume(2);
  is_head_ = gathered.starts_with("HEAD ");
  const std::size_t length = gathered.substr(0, limits_.header_bytes).find("\r\n\r\n");
  // Programs disagree on where such a line ends.
  const std::string_view head = gathered.substr(0, length);
  for (std::size_t at = head.find('\n'); at != head.npos; at = head.find('\n', at + 1)) {
    const std::string_view next = head.substr(at + 1, 1);
    if (at == 0 || head[at - 1] != '\r' || next == " " || next == "\t")
      return refuse(400, "a line of the header is folded, or does not end in CRLF");
  }
  if (length != gathered.npos) return parse_header();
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
  static auto check_extensions = [](std::uint64_t, beast::string_view text,
                                    ErrorCode& parse_error) {
    if (text.find('\n') != text.npos) parse_error = beast::http::error::bad_chunk_extension;
  };
  parser_->on_chunk_header(check_extensions);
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
  if (!has_one_framing(request_, message.version())) {
    return refuse(400,
                  "a body needs one Content-Length, or in HTTP/1.1 Transfer-Encoding: chunked");
  }
  request_.target = std::string(message.target());
  take_authority(request_);
  if (!is_made_of(request_.header("host").value_or(""), Letters::any_case, "-._~%:[]!$&'()*+,;="))
    return refuse(400, "the Host is not a valid name or address");
  auto target = http::parse_target(request_.target, http::EscapedSlash::kept);
  if (!target && service_.takes_any_path(request_.target))
    target = http::Target{request_.target, ""};
  if (!target) {
    return refuse(target.error().code == Code::too_large ? 414 : 400,
                  "the path is too long or ambiguous");
  }
  request_.method = std::string(message.method_string());
  request_.path = target->path;
  request_.query = target->query;
  request_.peer = peer_;
  go_on();
}

void Connection::go_on() {
  if (parser_->is_done() || parser_->get().version() < 11 ||
      in_lower_case(request_.header("expect").value_or("")) != "100-continue")
    return read_body();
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
  deadline_ = Clock::time_point::max();
  waits_for_service_ = true;
  is_last_ = !parser_->keep_alive() || parser_->get().version() < 11;
  request_.body = std::move(parser_->get().body());
  parser_.reset();  // while its memory is still in the cache
  const auto once = std::make_shared<Once>([self = shared_from_this()](Answer answer) {
    asio::post(self->socket_.get_executor(), [self, answer = std::move(answer)]() mutable {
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

void Connection::refuse(unsigned status, const std::string& reason) {
  is_last_ = true;
  lingered_bytes_ = 1;
  write(service_.refusal(status, reason));
}

void Connection::write(Answer answer) {
  const bool is_whole =
      is_safe(answer.type) && std::ranges::all_of(answer.headers, [](const auto& header) {
        return is_safe(header.first) && is_safe(header.second);
      });
  if (!is_whole) answer = {500, "text/plain; charset=utf-8", "no answer\n", {}};
  // One buffer: given a head and a long body, Beast's TLS stream sends the head alone, and
  // succeeds.
  written_ = head_of(answer, is_last_);
  if (has_body(answer.status) && !is_head_) written_ += answer.body;
  close_after(limits_.request);
  asio::async_write(
      transport_, asio::buffer(written_),
      [self = shared_from_this()](ErrorCode failed, std::size_t) { self->on_written(failed); });
}

void Connection::on_written(ErrorCode failed) {
  std::string().swap(written_);  // clear() would keep its memory
  if (failed) return end();
  if (!is_last_ && !is_finishing_) return wait();
  Transport::Secured* const secured = transport_.secured();
  if (secured == nullptr) return stop_sending();
  // Sends close_notify, and does not wait for the client's.
  SSL_set_shutdown(secured->native_handle(), SSL_RECEIVED_SHUTDOWN);
  close_after(linger_for);
  secured->async_shutdown([self = shared_from_this()](ErrorCode) { self->stop_sending(); });
}

void Connection::stop_sending() {
  beast::error_code ignored;
  socket_.shutdown(Stream::socket::shutdown_send, ignored);
  close_after(linger_for);
  idle_since_ = Clock::now();
  linger();
}

void Connection::linger() {
  if (is_finishing_ || lingered_bytes_ > linger_limit) return end();
  buffer_.clear();
  socket_.async_read_some(buffer_.prepare(first_read),
                          [self = shared_from_this()](ErrorCode failed, std::size_t size) {
                            if (failed) return self->end();
                            self->lingered_bytes_ += size;
                            self->linger();
                          });
}

void Connection::end() {
  close();
  if (ended_) std::exchange(ended_, {})();
}

}  // namespace quorate::net
