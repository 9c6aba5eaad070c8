// Whom a request counts against, and how much each may have.

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "platform/http/message.h"
#include "platform/text/settings.h"

namespace quorate::front_end {

enum class Proxy : bool { none, trusted };

// An IPv4 address, or the /64 of an IPv6 one. Behind a proxy that is the last address of
// X-Forwarded-For; where that can't be read, all share the proxy's.
std::string subscriber_of(const http::Request& request, Proxy proxy);

// A bucket for each subscriber, which holds `count` and fills evenly within `seconds`.
class Allowance {
 public:
  // Beyond `max_entries` subscribers, new ones share one bucket until forget_full() has made room.
  explicit Allowance(settings::Rate rate, std::size_t max_entries = 100'000);

  // 0 if there was so much to take; else how many seconds it takes until there is. Nothing weighs
  // more than the full bucket.
  [[nodiscard]] std::uint64_t take(const std::string& subscriber, std::uint64_t now_ms,
                                   std::uint64_t weight = 1);
  void forget_full(std::uint64_t now_ms);

 private:
  std::uint64_t period_us_;
  std::uint64_t step_us_;
  std::size_t max_;
  std::map<std::string, std::uint64_t> full_at_us_;
};

}  // namespace quorate::front_end
