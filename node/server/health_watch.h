// Keeps what a running node says of its health up to date while nobody signs, and logs what changes.
// Outlives the worker, on whose thread it works.

#pragma once

#include <functional>
#include <span>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "node/core/core.h"
#include "node/server/client_clocks.h"
#include "node/server/fault_log.h"
#include "node/server/notifier.h"
#include "node/server/ready_route.h"
#include "node/server/worker.h"

namespace quorate::node {

class HealthWatch {
 public:
  HealthWatch(boost::asio::io_context& io, const notify::Notifier& notifier)
      : io_(io), notifier_(notifier), timer_(io) {}

  // Looks now, and then every second for as long as `io` runs. From any thread. For a replica each
  // look is a turn, by which the others know that it lives. `afterwards` is told whether the core serves.
  using Afterwards = std::function<void(bool serves)>;
  void keep_looking(server::Worker& worker, Core& core, store::Database& database,
                    const Afterwards& afterwards);

  // As of the last look. From any thread.
  const Readiness& readiness() const { return readiness_; }

  // Before the core handles these: a `describe` brings its client's time, and is to be answered with
  // the disk as it is now.
  void before(std::span<const server::Worker::Asked> asks, store::Database& database,
              const Now& now);

  // For the node's own page. Clients compare the clocks themselves.
  void add_clock(health::Health& own, const Now& now) const;
  // What the core can't know: a restart is due, or `on_waiting` failed.
  void add_warnings(health::Health& own) const;
  // The keys of node.toml whose change is not in force; after each load.
  void note_restart(std::vector<std::string> keys) { needs_restart_ = std::move(keys); }

 private:
  // Whether the core serves.
  bool look(Core& core, store::Database& database, const Now& now);

  boost::asio::io_context& io_;
  const notify::Notifier& notifier_;
  boost::asio::steady_timer timer_;
  std::vector<std::string> needs_restart_;
  ClientClocks clocks_;
  FaultLog log_;
  Readiness readiness_;
};

}  // namespace quorate::node
