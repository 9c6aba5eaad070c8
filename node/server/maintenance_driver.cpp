#include "node/server/maintenance_driver.h"

#include <algorithm>
#include <chrono>

#include <boost/asio/post.hpp>

#include "node/server/clocks.h"

namespace quorate::node {
namespace {

constexpr std::int64_t maintenance_tick_us = 1'000'000;
// A large batch leaves more rows behind than one slice takes, and its asks have waited anyway.
constexpr std::size_t calls_per_slice = 64;
constexpr std::size_t max_calls_between_slices = 32;
// A replica's slice that took so long has waited for the server or its lock, and so would the next.
constexpr std::int64_t stalled_slice_us = 1'000'000;
constexpr std::int64_t rest_after_stall_us = 10'000'000;

}  // namespace

void MaintenanceDriver::start(server::Worker& worker, Core& core, sql::Database& database,
                              std::function<void()> log_alarms) {
  worker_ = &worker;
  core_ = &core;
  database_ = &database;
  log_alarms_ = std::move(log_alarms);
  worker.post([this] {
    database_->postpone_emptying();
    tick();
  });
}

void MaintenanceDriver::after_batch(std::size_t calls) {
  served_at_us_ = read_clock_us(CLOCK_MONOTONIC);
  calls_since_slice_ += calls;
  work(1 + calls / calls_per_slice);
  // Each emptying costs two syncs. But asks that come one by one would notice that of a long log.
  const int pages = sql::Database::long_log_pages;
  empty_log(worker_->has_waiting_calls() ? pages : pages / (core_->recent_batch() < 4 ? 5 : 2));
  log_alarms_();
}

// The next tick goes by way of the other thread, and asks get their turn meanwhile.
void MaintenanceDriver::tick() {
  work(1);
  const std::int64_t now_us = read_clock_us(CLOCK_MONOTONIC);
  const bool is_quiet = !is_more_due_ && now_us - served_at_us_ >= maintenance_tick_us;
  const int pages = sql::Database::long_log_pages;
  empty_log(is_quiet ? pages / 4 : pages);
  log_alarms_();
  const std::chrono::microseconds pause(
      is_more_due_ ? std::max<std::int64_t>(rests_until_us_ - now_us, 1000) : maintenance_tick_us);
  boost::asio::post(io_, [this, pause] {
    timer_.expires_after(pause);
    timer_.async_wait([this](const boost::system::error_code& cancelled) {
      if (!cancelled) worker_->post_chore([this] { tick(); });
    });
  });
}

// Where it fails, the database raises an alarm, and refuses whoever needs it next.
void MaintenanceDriver::empty_log(int min_pages) {
  const std::int64_t began_us = read_clock_us(CLOCK_MONOTONIC);
  (void)database_->empty_log(min_pages);
  const std::int64_t took_us = read_clock_us(CLOCK_MONOTONIC) - began_us;
  // With a backlog most of those pages are maintenance's, so their time counts as its own.
  if (is_more_due_ && rests_until_us_ > began_us) rests_until_us_ += 3 * took_us;
}

void MaintenanceDriver::work(std::size_t max_slices) {
  const std::int64_t began_us = read_clock_us(CLOCK_MONOTONIC);
  if (began_us < rests_until_us_) return;
  // Slow asks must not put it off for long either.
  const bool can_wait = calls_since_slice_ < max_calls_between_slices &&
                        began_us - rests_until_us_ < maintenance_tick_us;
  if (can_wait && worker_->has_waiting_calls()) return;
  calls_since_slice_ = 0;
  do {
    is_more_due_ = core_->maintain(read_clocks());
  } while (is_more_due_ && --max_slices > 0);
  const std::int64_t ended_us = read_clock_us(CLOCK_MONOTONIC);
  const bool do_asks_come = began_us - served_at_us_ < maintenance_tick_us;
  rests_until_us_ = ended_us + (do_asks_come ? 2 * (ended_us - began_us) : 0);
  if (database_->server() != nullptr && !is_more_due_ && ended_us - began_us >= stalled_slice_us)
    rests_until_us_ = std::max(rests_until_us_, ended_us + rest_after_stall_us);
}

}  // namespace quorate::node
