// A timer whose callback never outlives it. A steady_timer's may: one that has expired already
// can't be cancelled any more, and runs when the loop comes to it, on whatever is left of its
// owner.
//
// All Timers of a loop share one steady_timer, for the earliest of their times. So one that is set
// and cancelled again, as nearly all are, costs no system call and no turn of the loop. They are
// for the one thread that runs the loop, and keep it running while any is set.

#pragma once

#include <chrono>
#include <functional>
#include <map>

#include "client/rpc/forward.h"

namespace quorate::rpc {

class Timer {
 public:
  explicit Timer(boost::asio::io_context& loop);
  ~Timer();  // NOLINT(bugprone-exception-escape): cancelling a timer does not fail
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  // Both in place of whatever was to come before.
  void after(std::chrono::milliseconds time, std::function<void()> expired);
  // By another turn of the loop, without waiting for the clock.
  void soon(std::function<void()> expired);
  void cancel();
  bool is_set() const { return queue_ != nullptr; }

 private:
  class Alarm;
  using Queue = std::multimap<std::chrono::steady_clock::time_point, Timer*>;

  void enter(Queue& queue, std::chrono::milliseconds time, std::function<void()> expired);
  std::function<void()> leave();

  Alarm& alarm_;
  Queue* queue_ = nullptr;  // in which it waits, if it does
  Queue::iterator position_;
  std::function<void()> expired_;
};

}  // namespace quorate::rpc
