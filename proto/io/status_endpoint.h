// Shows a node or a gateway over HTTP: its status page at `/`, and its metrics at `/metrics`.
// Nothing can be asked for here. Who looks often is shown what was seen a moment ago: whoever is
// behind it has other work to do.
//
//   Endpoint endpoint(look);
//   server = net::Server::open(io, settings, endpoint);

#pragma once

#include <chrono>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "platform/net/service.h"
#include "proto/status/overview.h"

namespace quorate::io {

// Whether a request came to this machine by its own name. A page of a stranger can have a browser
// here send requests to a loopback address, under the stranger's name for it, and read the answers.
bool names_loopback(std::string_view host_header);

class Endpoint : public net::Service {
 public:
  using OverviewCallback = std::function<void(status::Overview)>;
  // Has `callback` be called once, from any thread, or dropped when the program stops.
  using PollOverview = std::function<void(OverviewCallback callback)>;
  enum class For { loopback, anybody };

  Endpoint(PollOverview poll_status, For whom)
      : poll_overview_(std::move(poll_status)), whom_(whom) {}

  void answer(net::Request request, Reply reply) override;

 private:
  struct Waiting {
    bool wants_metrics;
    Reply reply;
  };
  static net::Answer show(const status::Overview& overview, bool wants_metrics);
  void publish_overview(const status::Overview& overview);

  const PollOverview poll_overview_;
  const For whom_;
  std::mutex mutex_;  // guards what follows
  std::vector<Waiting> waiting_;
  std::optional<status::Overview> seen_;
  std::chrono::steady_clock::time_point seen_at_{};
};

}  // namespace quorate::io
