// How quickly nodes answered of late: whom to ask first, and how long to wait for them before
// somebody else is asked as well. Also whose word is no longer taken. A long-lived client keeps one for
// all its requests.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "crypto/ed25519/point.h"

namespace quorate::coordinator {

inline constexpr std::size_t remembered_answers = 16;  // per node

class Latencies {
 public:
  // It answered, after so long.
  void record(const ed25519::Point& node, std::uint64_t latency_ms);

  // It was asked, and had not answered when the request ended, after so long. Until it answers
  // something again others are asked before it: a median forgets too slowly.
  void record_silence(const ed25519::Point& node, std::uint64_t waited_ms);
  bool is_silent(const ed25519::Point& node) const { return silent_.contains(node); }

  // It named a wrong R, or gave a commitment that is no point. That proves nothing to others, but it
  // is asked for no more brief answers, and its commitments are decoded before others get them.
  void doubt(const ed25519::Point& node) { doubted_.insert(node); }
  bool is_doubted(const ed25519::Point& node) const { return doubted_.contains(node); }

  // Nothing for a node that was never waited for.
  std::optional<std::uint64_t> median_ms(const ed25519::Point& node) const;
  // What the median is of, the oldest first: for recordings.
  std::vector<std::uint64_t> recent(const ed25519::Point& node) const;

 private:
  void remember(const ed25519::Point& node, std::uint64_t latency_ms);

  std::map<ed25519::Point, std::deque<std::uint64_t>> recent_;
  std::set<ed25519::Point> silent_;
  std::set<ed25519::Point> doubted_;
};

}  // namespace quorate::coordinator
