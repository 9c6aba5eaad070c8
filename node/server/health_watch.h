// Keeps what a running node says of its health up to date while nobody signs, and logs what
// changes. Outlives the worker, on whose thread it works.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "node/core/core.h"
#include "node/server/log_messages.h"
#include "node/server/notifier.h"
#include "node/server/page_server.h"
#include "node/server/service.h"
#include "node/server/worker.h"

namespace quorate::node {

class HealthWatch {
 public:
  HealthWatch(boost::asio::io_context& io, const server::Notifier& notifier)
      : io_(io), notifier_(notifier), timer_(io) {}

  // Looks now, and then every second for as long as `io` runs. From any thread. For a replica each
  // look is a turn, by which the others know that it lives. `afterwards` is told whether the core
  // serves.
  using AfterCallback = std::function<void(bool serves)>;
  void keep_looking(server::Worker& worker, Core& core, sql::Database& database,
                    const AfterCallback& afterwards);

  // As of the last look. From any thread.
  const Readiness& readiness() const { return readiness_; }

  // Before the core handles these: a `describe` brings its client's time, and is to be answered
  // with the disk as it is now.
  void before(std::span<const server::Worker::IncomingCall> calls, sql::Database& database,
              const Now& now);

  // For the node's own page. Clients compare the clocks themselves.
  void add_clock(wire::Health& own, const Now& now) const;
  // What the core can't know: a restart is due, or `on_waiting` failed.
  void add_warnings(wire::Health& own) const;
  // The keys of node.toml whose change is not in force; after each load.
  void note_restart(std::vector<std::string> keys) { needs_restart_ = std::move(keys); }

 private:
  // Whether the core serves.
  bool poll_faults(Core& core, sql::Database& database, const Now& now);

  boost::asio::io_context& io_;
  const server::Notifier& notifier_;
  boost::asio::steady_timer timer_;
  std::vector<std::string> needs_restart_;
  ClientClocks clocks_;
  FaultLog log_;
  Readiness readiness_;
};

}  // namespace quorate::node

namespace quorate::server {

// Says how a node is while its core waits for a token that is slow or gone: whoever asks is to hear
// that now, and not when the token lets go of the core.
//
//   FallbackService stand_in(io, worker, look);
//   server = Server::open(…, stand_in);
//
// Every ask goes on to the service behind. Where a `describe` has no answer after half a second,
// and the keys are not well, it is answered here: with what the node said of itself last, the state
// of its keys as it is now, and neither checkpoint nor time, since both have moved on. Guests are
// told less than clients, so they wait for the core.

class FallbackService final : public Service {
 public:
  // The first two as a description has them. A token may be ready, and slow: then it is not well.
  struct Keys {
    std::string custody;
    std::string state;
    bool are_well;
  };
  // Called on the server's thread: it must not wait for the token.
  using PollKeys = std::function<Keys()>;

  // `io` runs the server, and outlives this; so does `behind`.
  FallbackService(boost::asio::io_context& io, Service& behind, PollKeys poll);
  FallbackService(const FallbackService&) = delete;
  FallbackService& operator=(const FallbackService&) = delete;
  ~FallbackService() override = default;

  void call(const Caller& caller, wire::v1::Ask call, Reply reply) override;

  // What the node said of itself, so that there is something before anybody asked. On the server's
  // thread.
  void remember(const wire::v1::Answer& answer);

 private:
  struct PendingDescribe;
  void wait(const std::shared_ptr<PendingDescribe>& incoming);
  void poll_and_reply(const std::shared_ptr<PendingDescribe>& incoming);

  boost::asio::io_context& io_;
  Service& behind_;
  PollKeys poll_keys_;
  std::optional<wire::v1::Answer> last_;
  std::shared_ptr<FallbackService*> alive_;  // callbacks may come after its end
};

}  // namespace quorate::server
