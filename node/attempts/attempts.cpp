#include "node/attempts/attempts.h"

namespace quorate::node {

bool Attempts::count(ByteView key, std::size_t limit, std::uint64_t now_ms, std::size_t amount) {
  Bytes name(key.begin(), key.end());
  Recent& recent = recent_[name];
  by_latest_.erase({recent.latest_ms(), name});
  while (!recent.all.empty() && recent.all.front().time_ms + window_ms_ <= now_ms) {
    recent.sum -= recent.all.front().amount;
    recent.all.pop_front();
  }
  const bool may = recent.sum + amount <= limit;
  if (may) {
    recent.all.push_back({now_ms, amount});
    recent.sum += amount;
  }
  by_latest_.emplace(recent.latest_ms(), std::move(name));
  if (recent_.size() > most_keys_) {
    recent_.erase(by_latest_.begin()->second);
    by_latest_.erase(by_latest_.begin());
  }
  return may;
}

bool Attempts::is_full(ByteView key, std::size_t limit, std::uint64_t now_ms) const {
  const auto found = recent_.find(Bytes(key.begin(), key.end()));
  if (found == recent_.end()) return false;
  std::size_t sum = 0;
  for (const Counted& one : found->second.all) {
    if (one.time_ms + window_ms_ > now_ms) sum += one.amount;
  }
  return sum >= limit;
}

}  // namespace quorate::node
