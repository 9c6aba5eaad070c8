// Gives the core time for its maintenance, and empties SQLite's log, at moments when no answer
// waits for either: after each batch, and on a timer. Outlives the worker, on whose thread it
// works.
//
// Waiting asks come first. But a node that is never idle must still prune as fast as it writes, so
// maintenance gives way to at most 32 asks in a row. While asks come in, it gets at most a third of
// the thread's time. Weeks of backlog thus hold up an ask by one slice, and by one more for each 64
// asks of the batch before it.

#pragma once

#include <cstdint>
#include <functional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "node/core/core.h"
#include "node/server/worker.h"

namespace quorate::node {

class MaintenanceDriver {
 public:
  explicit MaintenanceDriver(boost::asio::io_context& io) : io_(io), timer_(io) {}

  // Before the worker gets its first ask. `log_alarms` is called after all that may have written.
  void start(server::Worker& worker, Core& core, sql::Database& database,
             std::function<void()> log_alarms);
  void after_batch(std::size_t calls);

 private:
  void tick();
  void empty_log(int min_pages);
  void work(std::size_t max_slices);

  boost::asio::io_context& io_;
  boost::asio::steady_timer timer_;
  server::Worker* worker_ = nullptr;
  Core* core_ = nullptr;
  sql::Database* database_ = nullptr;
  std::function<void()> log_alarms_;
  bool is_more_due_ = false;
  std::size_t calls_since_slice_ = 0;
  std::int64_t served_at_us_ = 0;  // on the monotonic clock, as the next
  std::int64_t rests_until_us_ = 0;
};

}  // namespace quorate::node
