#include "node/prober/deadline.h"

#include <algorithm>
#include <array>
#include <cerrno>

#include <poll.h>

namespace quorate::prober {

Deadline::Deadline(int node, std::uint32_t timeout_ms)
    : node_(node), end_(std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms)) {}

Deadline Deadline::within(std::uint32_t timeout_ms) const {
  return {node_, std::min(timeout_ms, left_ms())};
}

std::uint32_t Deadline::left_ms() const {
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(end_ - std::chrono::steady_clock::now());
  return left.count() > 0 ? static_cast<std::uint32_t>(left.count()) : 0;
}

// poll() reports a connection that the other side has closed without being asked.
bool Deadline::is_over() const {
  pollfd node{node_, 0, 0};
  return left_ms() == 0 || poll(&node, 1, 0) > 0;
}

bool Deadline::wait(int socket, short events) const {
  for (std::uint32_t left = left_ms(); left > 0; left = left_ms()) {
    std::array<pollfd, 2> both{{{node_, 0, 0}, {socket, events, 0}}};
    const int ready = poll(both.data(), both.size(), static_cast<int>(left));
    if (ready > 0) return both[0].revents == 0;
    if (ready < 0 && errno != EINTR) break;
  }
  return false;
}

}  // namespace quorate::prober
