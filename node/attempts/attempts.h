// How often somebody asked, within limits that a stranger can't grow: sessions of a request, and
// refusals of a requester.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>

#include "crypto/base/bytes.h"

namespace quorate::node {

class Attempts {
 public:
  // At most `most_keys` keys are remembered; beyond that the one that was quiet longest is
  // forgotten.
  Attempts(std::uint64_t window_ms, std::size_t most_keys)
      : window_ms_(window_ms), most_keys_(most_keys) {}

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
    std::deque<Counted> all;
    std::size_t sum = 0;

    std::uint64_t latest_ms() const { return all.empty() ? 0 : all.back().time_ms; }
  };

  std::uint64_t window_ms_;
  std::size_t most_keys_;
  std::map<Bytes, Recent> recent_;
  std::set<std::pair<std::uint64_t, Bytes>> by_latest_;
};

}  // namespace quorate::node
