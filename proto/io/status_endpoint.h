// Shows a node or a gateway over HTTP: its status page at `/`, and its metrics at `/metrics`. Nothing
// can be asked for here. Who looks often is shown what was seen a moment ago: whoever is
// behind it has other work to do.
//
//   Endpoint endpoint(look);
//   server = web::Server::open(io, settings, endpoint);

#pragma once

#include <chrono>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "platform/net/service.h"
#include "proto/status/overview.h"

namespace quorate::status {

// Whether a request came to this machine by its own name. A page of a stranger can have a browser
// here send requests to a loopback address, under the stranger's name for it, and read the answers.
bool names_loopback(std::string_view host_header);

class Endpoint : public web::Service {
 public:
  using Tell = std::function<void(Overview)>;
  // Has `callback` be called once, from any thread, or dropped when the program stops.
  using Look = std::function<void(Tell callback)>;
  enum class For { loopback, anybody };

  Endpoint(Look poll_status, For whom) : look_(std::move(poll_status)), whom_(whom) {}

  void answer(web::Request request, Reply reply) override;

 private:
  struct Waiting {
    bool wants_metrics;
    Reply reply;
  };
  static web::Answer show(const Overview& overview, bool wants_metrics);
  void tell(const Overview& overview);

  const Look look_;
  const For whom_;
  std::mutex mutex_;  // guards what follows
  std::vector<Waiting> waiting_;
  std::optional<Overview> seen_;
  std::chrono::steady_clock::time_point seen_at_{};
};

}  // namespace quorate::status
