// Serves a node's status page, metrics, /ready and /live at the address of [web]. That may be on
// another network than the node's own, and come up later: the node signs meanwhile.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "node/config/config.h"
#include "node/server/startup_wait.h"
#include "platform/net/listen.h"
#include "platform/net/server.h"
#include "platform/net/service.h"
#include "proto/io/status_endpoint.h"
#include "proto/wire/health.h"

namespace quorate::node {

// `GET /ready` beside the status page, for load balancers: 200 where this process would sign now,
// and otherwise 503 with one word that says why not. It never waits for the core, so a balancer
// that asks often takes no time from clients, and hears of a core that hangs.
//
// `GET /live` is always 200, since a restart cures none of the reasons for which a node is not
// ready.

// What the core said of its health last. From any thread.
class Readiness {
 public:
  using Time = std::chrono::steady_clock::time_point;
  // The core is asked each second.
  static constexpr std::chrono::seconds longest_silence{10};

  void note(const std::vector<wire::HealthFault>& faults, Time now);
  // The code of a fault for which it refuses every request, `starting` or `stalled`. Empty: none.
  std::string obstacle(Time now) const;

 private:
  mutable std::mutex mutex_;  // guards what follows
  std::optional<Time> noted_at_;
  std::string refusing_;
};

class ReadyRoute final : public net::Service {
 public:
  // Empty: ready. Called on the server's thread, so it must not wait.
  using ReadinessCheck = std::function<std::string()>;

  // Until start(), it answers everything but /live with 503 `starting`.
  explicit ReadyRoute(io::Endpoint::For whom) : whom_(whom) {}

  // `page` answers every other request, and outlives this.
  void start(net::Service& page, ReadinessCheck obstacle) {
    page_ = &page;
    obstacle_ = std::move(obstacle);
  }

  void answer(net::Request request, Reply reply) override;

 private:
  net::Service* page_ = nullptr;
  io::Endpoint::For whom_;
  ReadinessCheck obstacle_;
};

class PageServer {
 public:
  using GiveUp = std::function<void(const Error&)>;

  // Listens at once if it can, so that probes get an answer while the node waits for its PIN or its
  // database. open() deals with a failure.
  PageServer(boost::asio::io_context& io, quorate::settings::Web settings);

  // For a node that serves.
  // Tries at once, and then for as long as `io` runs and `startup_wait` allows. Calls `give_up`
  // when that ends, when the port is taken, or when the address is not loopback and not `public`.
  void open(io::Endpoint::PollOverview poll, ReadyRoute::ReadinessCheck obstacle,
            StartupWait startup_wait, GiveUp give_up);

 private:
  void take(const Result<net::Endpoint>& endpoint);
  void try_again_after(const Error& error);
  bool is_allowed(const net::Endpoint& endpoint) const;
  Status listen(const net::Endpoint& endpoint);
  void serve();

  boost::asio::io_context& io_;
  quorate::settings::Web settings_;
  io::Endpoint::PollOverview poll_overview_;
  ReadyRoute::ReadinessCheck obstacle_;
  StartupWait startup_wait_{std::nullopt};
  GiveUp give_up_;
  net::Endpoint listen_endpoint_;  // of `server_`
  std::unique_ptr<io::Endpoint> endpoint_;
  std::unique_ptr<ReadyRoute> route_;
  std::unique_ptr<net::Server> server_;
  boost::asio::steady_timer pause_;
  // A silent name server must not hold up the node's sockets. Last, so that it is joined first.
  std::optional<boost::asio::thread_pool> lookups_;
};

}  // namespace quorate::node
