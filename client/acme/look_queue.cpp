#include "client/acme/look_queue.h"

#include "client/acme/events.h"

namespace quorate::front_end {

void LookQueue::Lane::age(std::uint64_t now_ms) {
  while (!begun_ms.empty() && begun_ms.front() + 60'000 <= now_ms) begun_ms.pop_front();
}

void LookQueue::add(const std::string& subscriber, std::uint64_t look) {
  Lane& lane = lanes_[subscriber];
  if (lane.waiting.empty()) turns_.push_back(subscriber);
  lane.waiting.push_back(look);
}

std::optional<std::uint64_t> LookQueue::take(std::uint64_t now_ms,
                                             const std::function<bool(std::uint64_t)>& is_wanted) {
  if (under_way_ >= looks_per_node) return std::nullopt;
  std::optional<std::uint64_t> taken;
  for (std::size_t left = turns_.size(); left > 0 && !taken; --left) {
    std::string subscriber = std::move(turns_.front());
    turns_.pop_front();
    Lane& lane = lanes_[subscriber];
    lane.age(now_ms);
    while (!lane.waiting.empty() && !is_wanted(lane.waiting.front())) lane.waiting.pop_front();
    if (!lane.waiting.empty() && lane.under_way < looks_per_subscriber &&
        lane.begun_ms.size() < looks_per_minute) {
      taken = lane.waiting.front();
      lane.waiting.pop_front();
      lane.begun_ms.push_back(now_ms);
      ++lane.under_way;
      ++under_way_;
    }
    if (!lane.waiting.empty()) turns_.push_back(std::move(subscriber));
  }
  return taken;
}

void LookQueue::finish(const std::string& subscriber) {
  --lanes_[subscriber].under_way;
  --under_way_;
}

void LookQueue::forget_idle(std::uint64_t now_ms) {
  for (auto& [subscriber, lane] : lanes_) lane.age(now_ms);
  std::erase_if(lanes_, [](const auto& one) {
    return one.second.waiting.empty() && one.second.begun_ms.empty() && one.second.under_way == 0;
  });
}

}  // namespace quorate::front_end
