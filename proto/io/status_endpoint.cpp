#include "proto/io/status_endpoint.h"

#include "proto/status/metrics.h"
#include "proto/status/page.h"

namespace quorate::io {
namespace {

constexpr std::chrono::milliseconds fresh(500);
constexpr std::size_t waiting_limit = 256;

net::Answer plain(unsigned status, std::string text) {
  return {status, "text/plain; charset=utf-8", std::move(text), {}};
}

}  // namespace

bool names_loopback(std::string_view host_header) {
  std::string_view host = host_header;
  if (const std::size_t colon = host.rfind(':');
      colon != std::string_view::npos && host.find(']', colon) == std::string_view::npos) {
    host = host.substr(0, colon);
  }
  if (host == "localhost" || host == "[::1]") return true;
  // An address of 127.0.0.0/8, and no name that only begins like one.
  return host.starts_with("127.") &&
         host.find_first_not_of("0123456789.") == std::string_view::npos;
}

void Endpoint::answer(net::Request request, Reply reply) {
  if (whom_ == For::loopback && !names_loopback(request.header("host").value_or(""))) {
    return reply(plain(421, "request this page through a loopback address\n"));
  }
  if (request.method != "GET" && request.method != "HEAD") {
    net::Answer answer = plain(405, "this page can only be read\n");
    answer.headers.emplace_back("Allow", "GET, HEAD");
    return reply(std::move(answer));
  }
  const bool wants_metrics = request.path == "/metrics";
  if (!wants_metrics && request.path != "/") {
    return reply(plain(404, "not found: try / or /metrics\n"));
  }
  std::unique_lock lock(mutex_);
  if (seen_ && std::chrono::steady_clock::now() - seen_at_ < fresh) {
    net::Answer answer = show(*seen_, wants_metrics);
    lock.unlock();
    return reply(std::move(answer));
  }
  if (waiting_.size() >= waiting_limit) {
    lock.unlock();
    return reply(plain(503, "too many requests at once\n"));
  }
  waiting_.push_back({wants_metrics, std::move(reply)});
  const bool is_first = waiting_.size() == 1;  // the others are told with it
  lock.unlock();
  if (is_first)
    poll_overview_([this](const status::Overview& overview) { publish_overview(overview); });
}

void Endpoint::publish_overview(const status::Overview& overview) {
  std::vector<Waiting> waiting;
  {
    const std::lock_guard lock(mutex_);
    waiting.swap(waiting_);
    seen_ = overview;
    seen_at_ = std::chrono::steady_clock::now();
  }
  for (Waiting& waiter : waiting) waiter.reply(show(overview, waiter.wants_metrics));
}

net::Answer Endpoint::show(const status::Overview& overview, bool wants_metrics) {
  if (wants_metrics) {
    return {200, std::string(status::metrics_type), status::metrics(overview), {}};
  }
  return {200, "text/html; charset=utf-8", status::page(overview), status::page_headers()};
}

}  // namespace quorate::io
