#include "node/server/stranger_log.h"

#include <algorithm>
#include <utility>

namespace quorate::node {

std::optional<std::string> StrangerLog::filter(const ed25519::Point& key, std::string line,
                                               std::uint64_t now_ms) {
  std::erase_if(logged_ms_, [&](const auto& one) { return now_ms - one.second >= key_pause_ms; });
  if (logged_ms_.contains(key)) return std::nullopt;
  const auto lately = std::ranges::count_if(
      logged_ms_, [&](const auto& one) { return now_ms - one.second < 60'000; });
  if (static_cast<std::size_t>(lately) >= lines_per_minute) {
    ++left_out_;
    return std::nullopt;
  }
  logged_ms_.emplace(key, now_ms);
  if (left_out_ == 0) return line;
  return line + " (" + std::to_string(std::exchange(left_out_, 0)) + " such lines were left out)";
}

}  // namespace quorate::node
