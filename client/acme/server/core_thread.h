// The core on a thread of its own, so that no socket waits for the disk. Whatever comes while it
// syncs goes in as one batch, and shares the next sync.

#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "client/acme/core.h"
#include "crypto/base/system_entropy.h"

namespace quorate::front_end {

class CoreThread {
 public:
  // Both are called on this thread. WakeAt is performed here, and not passed on.
  using Perform = std::function<void(std::vector<Action>)>;
  using Look = std::function<void(Snapshot)>;

  CoreThread(Config config, std::unique_ptr<Store> store, Perform perform);
  ~CoreThread();  // what still waits is dropped
  CoreThread(const CoreThread&) = delete;
  CoreThread& operator=(const CoreThread&) = delete;

  // Until then events wait: the first batch takes up old work, and should find the roots known.
  void start();
  // From any thread. The queue is bounded by the connections, and by what the core has asked for.
  void tell(Event event);
  void look(Look look);

 private:
  void run();

  const std::unique_ptr<Store> store_;
  SystemEntropy entropy_;
  Core core_;
  const Perform perform_;
  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::vector<Event> events_;
  std::vector<Look> looks_;
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace quorate::front_end
