// How often somebody asked, within limits that a stranger can't grow: sessions of a request, and
// refusals of a requester.

#pragma once

#include <cstdint>
#include <list>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/hash_table.h"

namespace quorate::containers {

class RateLimiter {
 public:
  // At most `max_keys` keys are remembered; beyond that the one that was quiet longest is
  // forgotten.
  RateLimiter(std::uint64_t window_ms, std::size_t max_keys)
      : window_ms_(window_ms), max_keys_(max_keys) {}
  RateLimiter(const RateLimiter&) = delete;
  RateLimiter& operator=(const RateLimiter&) = delete;
  RateLimiter(RateLimiter&&) = default;
  RateLimiter& operator=(RateLimiter&&) = default;
  ~RateLimiter() = default;

  // Whether `limit` were counted within the window.
  [[nodiscard]] bool is_full(ByteView key, std::size_t limit, std::uint64_t now_ms) const;

  // Counts one, or as many as `amount`, unless that would be more than `limit` within the window:
  // then false.
  [[nodiscard]] bool count(ByteView key, std::size_t limit, std::uint64_t now_ms,
                           std::size_t amount = 1);

 private:
  struct Counted {
    std::uint64_t time_ms;
    std::size_t amount;
  };
  struct Recent {
    std::string key;
    std::vector<Counted> all{};  // the oldest first
    std::size_t over = 0;        // how many of them have left the window
    std::size_t sum = 0;         // of the others
  };
  using Iterator = std::list<Recent>::iterator;

  Iterator remember(ByteView key);

  std::uint64_t window_ms_;
  std::size_t max_keys_;
  std::list<Recent> by_latest_;                   // whoever was quiet longest comes first
  HashTable<std::string_view, Iterator> by_key_;  // the keys lie in the list
};

}  // namespace quorate::containers
