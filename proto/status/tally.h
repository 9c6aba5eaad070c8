// How often a node or a gateway said yes and no, and what it said last. Counts since the start, by
// the minute for the last hour, and how long it took. Holds no person's name and nothing of what
// was asked: an outcome, its stable code, and names of roots.

#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace quorate::status {

enum class Outcome : std::uint8_t { allowed, refused, waiting };
std::string_view name(Outcome outcome);

struct Decision {
  std::uint64_t time_ms = 0;  // unix time
  Outcome outcome = Outcome::refused;
  std::string
      code;  // stable, as in docs/reference/codes.md or docs/use/gateway.md; empty where allowed
  std::string about;  // such as "ssh-user under ssh-users", or the roots that vouched
};

class Tally {
 public:
  static constexpr std::size_t recent_limit = 25;
  static constexpr std::size_t minutes_shown = 60;
  static constexpr std::size_t codes_limit = 256;  // further ones are counted as "other"
  // Upper bounds of the buckets of durations; the last bucket has none.
  static constexpr std::array<std::uint64_t, 10> bounds_us = {
      100, 300, 1'000, 3'000, 10'000, 30'000, 100'000, 300'000, 1'000'000, 3'000'000};

  // `took_us`: from the question to the decision, where somebody measured it.
  void count(Decision decision, std::optional<std::uint64_t> took_us);

  struct Minute {
    std::uint64_t allowed = 0;
    std::uint64_t refused = 0;  // with those that wait for approvals
  };
  // The last hour, the oldest first; the last one is the minute of `now_ms`.
  std::array<Minute, minutes_shown> minutes(std::uint64_t now_ms) const;

  using Key = std::pair<Outcome, std::string>;  // and the code
  const std::map<Key, std::uint64_t>& totals() const { return totals_; }
  std::uint64_t total(Outcome outcome) const;

  const std::deque<Decision>& recent() const { return recent_; }  // the newest first

  struct Durations {
    std::array<std::uint64_t, bounds_us.size() + 1> counts{};  // each bucket by itself
    std::uint64_t sum_us = 0;
  };
  const Durations& durations() const { return durations_; }

 private:
  struct Slot {
    std::uint64_t minute = 0;  // since 1970
    Minute count;
  };
  std::map<Key, std::uint64_t> totals_;
  std::deque<Decision> recent_;
  std::array<Slot, minutes_shown> slots_{};  // by minute modulo their number
  Durations durations_;
};

}  // namespace quorate::status
