// Threads that each run one call and end, for calls that block. Inside proto/io only.

#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <mutex>
#include <thread>

namespace quorate::oidc {

class BlockingCalls {
 public:
  // Looks at its argument now and then, and gives up when that is true.
  using Call = std::function<void(const std::atomic<bool>& is_stopping)>;

  BlockingCalls() = default;
  // Waits for those that run, which are told to stop.
  ~BlockingCalls();
  BlockingCalls(const BlockingCalls&) = delete;
  BlockingCalls& operator=(const BlockingCalls&) = delete;

  // False where `most` run already.
  bool start(Call call, std::size_t most);

 private:
  struct Running {
    std::thread thread;
    std::atomic<bool> has_ended{false};
  };

  std::atomic<bool> is_stopping_{false};
  std::mutex mutex_;  // guards what follows
  std::list<Running> running_;
};

}  // namespace quorate::oidc
