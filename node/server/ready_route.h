// `GET /ready` beside the status page, for load balancers: 200 where this process would sign now, and
// otherwise 503 with one word that says why not. It never waits for the core, so a balancer that asks
// often takes no time from clients, and hears of a core that hangs.

#pragma once

#include <chrono>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "platform/net/service.h"
#include "proto/io/endpoint.h"
#include "proto/wire/health.h"

namespace quorate::node {

// What the core said of its health last. From any thread.
class Readiness {
 public:
  using Time = std::chrono::steady_clock::time_point;
  // The core is asked each second.
  static constexpr std::chrono::seconds longest_silence{10};

  void note(const std::vector<health::Fault>& faults, Time now);
  // The code of a fault for which it refuses every request, `starting` or `stalled`. Empty: none.
  std::string obstacle(Time now) const;

 private:
  mutable std::mutex mutex_;  // guards what follows
  std::optional<Time> noted_at_;
  std::string refusing_;
};

class ReadyRoute final : public web::Service {
 public:
  // Empty: ready. Called on the server's thread, so it must not wait.
  using Obstacle = std::function<std::string()>;

  // `page` answers every other request, and outlives this.
  ReadyRoute(web::Service& page, status::Endpoint::For whom, Obstacle obstacle)
      : page_(page), whom_(whom), obstacle_(std::move(obstacle)) {}

  void answer(web::Request request, Reply reply) override;

 private:
  web::Service& page_;
  status::Endpoint::For whom_;
  Obstacle obstacle_;
};

}  // namespace quorate::node
