// The validations that wait for one node. Subscribers take turns, and each has a limit of its own,
// so that nobody keeps a node busy with hosts that never answer.

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace quorate::front_end {

inline constexpr std::size_t validations_per_subscriber = 8;  // under way
inline constexpr std::size_t challenges_per_minute = 300;     // of one subscriber

class ValidationQueue {
 public:
  void add(const std::string& subscriber, std::uint64_t at_node);
  // The next that may begin. It is under way until finish(). Drops those that are not wanted any
  // more.
  std::optional<std::uint64_t> take(std::uint64_t now_ms,
                                    const std::function<bool(std::uint64_t)>& is_wanted);
  void finish(const std::string& subscriber);
  bool has_waiting() const { return !round_robin_.empty(); }
  void forget_idle(std::uint64_t now_ms);

 private:
  struct Lane {
    std::deque<std::uint64_t> waiting;
    std::deque<std::uint64_t> begun_ms;  // within the last minute
    std::size_t under_way = 0;

    void age(std::uint64_t now_ms);
  };

  std::map<std::string, Lane> lanes_;
  std::deque<std::string> round_robin_;  // those of which something waits
  std::size_t under_way_ = 0;
};

}  // namespace quorate::front_end
