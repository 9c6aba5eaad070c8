// The core's many deadlines, behind the driver's one timer.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace quorate::front_end {

// What is to be looked at: one that has a number, or one of the last four.
enum class Subject { ask, opening, validation, issuance, looks, resuming, sweep, minute };
using TimerKey = std::pair<Subject, std::uint64_t>;

class Timers {
 public:
  // In place of an earlier time for that key.
  void set(TimerKey key, std::uint64_t at_ms) {
    cancel(key);
    times_.emplace(key, at_ms);
    queue_.emplace(at_ms, key);
  }

  void cancel(TimerKey key) {
    const auto found = times_.find(key);
    if (found == times_.end()) return;
    queue_.erase({found->second, key});
    times_.erase(found);
  }

  std::optional<std::uint64_t> next_ms() const {
    return queue_.empty() ? std::nullopt : std::optional(queue_.begin()->first);
  }

  std::optional<TimerKey> take_due(std::uint64_t now_ms) {
    if (queue_.empty() || queue_.begin()->first > now_ms) return std::nullopt;
    const TimerKey key = queue_.begin()->second;
    cancel(key);
    return key;
  }

 private:
  std::map<TimerKey, std::uint64_t> times_;
  std::set<std::pair<std::uint64_t, TimerKey>> queue_;
};

}  // namespace quorate::front_end
