#include "client/signing/latency.h"

#include <algorithm>
#include <array>

namespace quorate::coordinator {

void Latencies::record(const ed25519::Point& node, std::uint64_t latency_ms) {
  silent_.erase(node);
  remember(node, latency_ms);
}

// From answers alone a node that was quick once and is silent now would be chosen for ever.
void Latencies::record_silence(const ed25519::Point& node, std::uint64_t waited_ms) {
  silent_.insert(node);
  remember(node, waited_ms);
}

void Latencies::remember(const ed25519::Point& node, std::uint64_t latency_ms) {
  std::deque<std::uint64_t>& recent = recent_[node];
  recent.push_back(latency_ms);
  if (recent.size() > remembered_answers) recent.pop_front();
}

std::vector<std::uint64_t> Latencies::recent(const ed25519::Point& node) const {
  const auto found = recent_.find(node);
  if (found == recent_.end()) return {};
  return {found->second.begin(), found->second.end()};
}

std::optional<std::uint64_t> Latencies::median_ms(const ed25519::Point& node) const {
  const auto found = recent_.find(node);
  if (found == recent_.end()) return std::nullopt;
  std::array<std::uint64_t, remembered_answers> sorted{};
  auto* const end = std::copy(found->second.begin(), found->second.end(), sorted.data());
  auto* const middle = sorted.data() + found->second.size() / 2;
  std::nth_element(sorted.data(), middle, end);
  return *middle;
}

}  // namespace quorate::coordinator
