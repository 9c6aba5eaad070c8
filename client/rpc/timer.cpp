#include "client/rpc/timer.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <optional>
#include <utility>

namespace quorate::rpc {

// A service, so that each loop has one, which lives as long as the loop's handlers do.
class Timer::Alarm final : public boost::asio::execution_context::service {
 public:
  static inline boost::asio::execution_context::id id;

  explicit Alarm(boost::asio::io_context& loop) : service(loop), timer_(loop) {}

  // After `timed` has changed. An alarm that is too early stays: it finds nothing due, and is set
  // again. One for nobody does not, or the loop would never run out of work.
  void adjust() {
    if (timed.empty()) {
      if (std::exchange(set_for_, std::nullopt)) timer_.cancel();
      return;
    }
    const Clock::time_point earliest = timed.begin()->first;
    if (set_for_ && *set_for_ <= earliest) return;
    set_for_ = earliest;
    timer_.expires_at(earliest);
    timer_.async_wait([this, earliest](const boost::system::error_code& cancelled) {
      if (cancelled || set_for_ != earliest) return;
      set_for_.reset();
      ring(timed);
      adjust();
    });
  }

  // After `at_once` has grown.
  void post() {
    if (std::exchange(is_posted_, true)) return;
    boost::asio::post(timer_.get_executor(), [this] {
      is_posted_ = false;
      ring(at_once);
    });
  }

  Queue timed;
  Queue at_once;

 private:
  using Clock = std::chrono::steady_clock;

  void shutdown() override {}

  // A callback may set, cancel and destroy any Timer, its own too.
  static void ring(const Queue& queue) {
    const Clock::time_point now = Clock::now();
    while (!queue.empty() && queue.begin()->first <= now) queue.begin()->second->leave()();
  }

  boost::asio::steady_timer timer_;
  std::optional<Clock::time_point> set_for_;
  bool is_posted_ = false;
};

Timer::Timer(boost::asio::io_context& loop) : alarm_(boost::asio::use_service<Alarm>(loop)) {}

Timer::~Timer() { cancel(); }  // NOLINT(bugprone-exception-escape): see the header

void Timer::after(std::chrono::milliseconds time, std::function<void()> expired) {
  enter(alarm_.timed, time, std::move(expired));
}

void Timer::soon(std::function<void()> expired) {
  enter(alarm_.at_once, {}, std::move(expired));
  alarm_.post();
}

void Timer::cancel() {
  if (queue_ == nullptr) return;
  const std::function<void()> dropped = leave();
  alarm_.adjust();
}

void Timer::enter(Queue& queue, std::chrono::milliseconds time, std::function<void()> expired) {
  const std::function<void()> dropped = leave();
  expired_ = std::move(expired);
  queue_ = &queue;
  constexpr std::chrono::milliseconds longest = std::chrono::years(100);  // the clock counts to 292
  position_ = queue.emplace(std::chrono::steady_clock::now() + std::min(time, longest), this);
  alarm_.adjust();
}

std::function<void()> Timer::leave() {
  if (queue_ != nullptr) std::exchange(queue_, nullptr)->erase(position_);
  return std::exchange(expired_, nullptr);
}

}  // namespace quorate::rpc
