#include "node/server/page_server.h"

#include <spdlog/spdlog.h>

#include <boost/asio/post.hpp>

#include "platform/text/address.h"

namespace quorate::node {

namespace {

io::Endpoint::For audience_at(const net::Endpoint& endpoint) {
  using For = io::Endpoint::For;
  return endpoint.address.address().is_loopback() ? For::loopback : For::anybody;
}

}  // namespace

PageServer::PageServer(boost::asio::io_context& io, quorate::settings::Web settings)
    : io_(io), settings_(std::move(settings)), pause_(io) {
  const auto endpoint = net::resolve(settings_.listen.host, settings_.listen.port);
  if (endpoint && is_allowed(*endpoint) && net::check_is_up(*endpoint)) (void)listen(*endpoint);
}

void PageServer::open(io::Endpoint::PollOverview poll, ReadyRoute::ReadinessCheck obstacle,
                      StartupWait startup_wait, GiveUp give_up) {
  poll_overview_ = std::move(poll);
  obstacle_ = std::move(obstacle);
  startup_wait_ = std::move(startup_wait);
  give_up_ = std::move(give_up);
  if (server_) return serve();
  take(net::resolve(settings_.listen.host, settings_.listen.port));
}

bool PageServer::is_allowed(const net::Endpoint& endpoint) const {
  return endpoint.address.address().is_loopback() || settings_.is_public;
}

void PageServer::take(const Result<net::Endpoint>& endpoint) {
  if (!endpoint) return try_again_after(endpoint.error());
  if (!is_allowed(*endpoint)) {
    return give_up_(
        {Code::configuration,
         "node.toml: [web] listens on a loopback address only, not on " + settings_.listen.host +
             "; to show the page to everybody who can reach that address, set `public = true`"});
  }
  if (const Status up = net::check_is_up(*endpoint); !up) return try_again_after(up.error());
  if (const Status bound = listen(*endpoint); !bound) return give_up_(bound.error());
  serve();
}

void PageServer::try_again_after(const Error& error) {
  const Error of_page{error.code, "status page: " + error.message};
  if (!startup_wait_.bears(of_page)) return give_up_(of_page);
  if (!lookups_) lookups_.emplace(std::size_t{1});
  pause_.expires_after(retry_pause);
  pause_.async_wait([this](const boost::system::error_code& cancelled) {
    if (cancelled) return;
    boost::asio::post(*lookups_, [this] {
      const Result<net::Endpoint> endpoint =
          net::resolve(settings_.listen.host, settings_.listen.port);
      boost::asio::post(io_, [this, endpoint] { take(endpoint); });
    });
  });
}

Status PageServer::listen(const net::Endpoint& endpoint) {
  listen_endpoint_ = endpoint;
  route_ = std::make_unique<ReadyRoute>(audience_at(endpoint));
  net::Settings where;
  where.listen = endpoint.address;
  QUORATE_TRY(server_, net::Server::open(io_, where, *route_));
  return Done{};
}

void PageServer::serve() {
  endpoint_ = std::make_unique<io::Endpoint>(poll_overview_, audience_at(listen_endpoint_));
  route_->start(*endpoint_, obstacle_);
  const auto warning = listen_endpoint_.loopback_warning();
  if (warning && settings_.is_public) spdlog::warn("status page: {}", *warning);
  const settings::Address bound{listen_endpoint_.address.address().to_string(), server_->port()};
  spdlog::info("status page on http://{}/, metrics on /metrics", bound.text());
}

void Readiness::note(const std::vector<wire::HealthFault>& faults, Time now) {
  const wire::HealthFault* const fault = wire::refusing(faults, "");
  const std::lock_guard lock(mutex_);
  noted_at_ = now;
  refusing_ = fault == nullptr ? std::string() : fault->code.text();
}

std::string Readiness::obstacle(Time now) const {
  const std::lock_guard lock(mutex_);
  if (!noted_at_) return std::string(name(wire::FaultCode::starting));
  return refusing_.empty() && now - *noted_at_ > longest_silence
             ? std::string(name(wire::FaultCode::stalled))
             : refusing_;
}

void ReadyRoute::answer(net::Request request, Reply reply) {
  // HAProxy's check names no host. A browser always does, so a stranger's page is still refused.
  const std::optional<std::string_view> host = request.header("host");
  const bool is_welcome = whom_ == io::Endpoint::For::anybody || !host || io::names_loopback(*host);
  const bool only_reads = request.method == "GET" || request.method == "HEAD";
  const bool is_probe = is_welcome && only_reads;
  net::Answer answer;
  if (is_probe && request.path == "/live") {
    answer.status = 200;
    answer.body = "live\n";
    return reply(std::move(answer));
  }
  if (page_ != nullptr && !(is_probe && request.path == "/ready"))
    return page_->answer(std::move(request), std::move(reply));
  const std::string obstacle =
      page_ == nullptr ? std::string(name(wire::FaultCode::starting)) : obstacle_();
  answer.status = obstacle.empty() ? 200 : 503;
  answer.body = (obstacle.empty() ? "ready" : obstacle) + "\n";
  reply(std::move(answer));
}

}  // namespace quorate::node
