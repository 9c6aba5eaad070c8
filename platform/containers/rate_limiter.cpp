#include "platform/containers/rate_limiter.h"

namespace quorate::containers {

bool RateLimiter::count(ByteView key, std::size_t limit, std::uint64_t now_ms, std::size_t amount) {
  if (amount > limit) return false;
  const Iterator* const known = by_key_.find(text_of(key));
  const Iterator recent = known != nullptr ? *known : remember(key);
  std::vector<Counted>& all = recent->all;
  while (recent->over < all.size() && all[recent->over].time_ms + window_ms_ <= now_ms)
    recent->sum -= all[recent->over++].amount;
  if (recent->sum + amount > limit) return false;
  if (2 * recent->over > all.size()) {
    all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(recent->over));
    recent->over = 0;
  }
  all.push_back({now_ms, amount});
  recent->sum += amount;
  by_latest_.splice(by_latest_.end(), by_latest_, recent);
  return true;
}

bool RateLimiter::is_full(ByteView key, std::size_t limit, std::uint64_t now_ms) const {
  const Iterator* const known = by_key_.find(text_of(key));
  if (known == nullptr) return false;
  const Recent& recent = **known;
  std::size_t sum = recent.sum;
  for (std::size_t i = recent.over;
       i < recent.all.size() && recent.all[i].time_ms + window_ms_ <= now_ms; ++i)
    sum -= recent.all[i].amount;
  return sum >= limit;
}

RateLimiter::Iterator RateLimiter::remember(ByteView key) {
  if (!by_latest_.empty() && by_latest_.size() >= max_keys_) {
    by_key_.erase(by_latest_.front().key);
    by_latest_.splice(by_latest_.end(), by_latest_, by_latest_.begin());  // with its buffers
  } else {
    by_latest_.emplace_back();
  }
  const Iterator entry = std::prev(by_latest_.end());
  entry->key = text_of(key);
  entry->all.clear();
  if (entry->all.capacity() > 1) entry->all.shrink_to_fit();
  entry->over = entry->sum = 0;
  by_key_.add(entry->key, entry);
  return entry;
}

}  // namespace quorate::containers
