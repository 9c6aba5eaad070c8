#include "proto/io/blocking_calls.h"

#include <utility>

namespace quorate::oidc {

BlockingCalls::~BlockingCalls() {
  is_stopping_ = true;
  const std::lock_guard lock(mutex_);
  for (Running& running : running_) running.thread.join();
}

bool BlockingCalls::start(Call call, std::size_t most) {
  const std::lock_guard lock(mutex_);
  for (auto running = running_.begin(); running != running_.end();) {
    if (!running->has_ended) {
      ++running;
      continue;
    }
    running->thread.join();
    running = running_.erase(running);
  }
  if (running_.size() >= most) return false;
  Running& running = running_.emplace_back();
  running.thread = std::thread([this, call = std::move(call), &running] {
    call(is_stopping_);
    running.has_ended = true;
  });
  return true;
}

}  // namespace quorate::oidc
