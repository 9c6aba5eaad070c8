// Lets a workload be written as a plain sequence of steps. Each script has a stack of its own, and the
// queue goes on while it waits. There is still one thread, and only the queue resumes a script, so a
// seed still decides everything.
//
//   fibers.start([&] { step_one(); fibers.sleep(minute); step_two(); });
//   while (fibers.running() > 0) queue.run_next(...);
//   fibers.end_all();      before anything that a script uses is destroyed
//
// Outside of a script, a wait runs the queue itself. An event of the queue must not wait.

#pragma once

#include <functional>
#include <list>
#include <memory>

#include "sim/world/queue.h"

namespace quorate::sim {

class Fibers {
 public:
  explicit Fibers(Queue& queue);
  Fibers(const Fibers&) = delete;
  Fibers& operator=(const Fibers&) = delete;
  ~Fibers();

  void start(std::function<void()> script);
  std::size_t running() const;

  // `begin` is given a function that ends the wait early. Anybody may call that, at any time.
  using Wake = std::function<void()>;
  void wait(Time longest, const std::function<void(const Wake&)>& begin);
  void sleep(Time time) { wait(time, {}); }

  // From now on nothing waits, and time stands still. Each script runs to its end before this returns.
  void end_all();
  bool is_ending() const { return is_ending_; }

 private:
  struct Fiber;
  void resume(Fiber& fiber);

  Queue& queue_;
  std::list<std::shared_ptr<Fiber>> all_;
  Fiber* current_ = nullptr;
  bool is_ending_ = false;
};

}  // namespace quorate::sim
