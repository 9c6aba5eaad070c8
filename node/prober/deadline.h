// How long a probe may go on: until its time is over, or the node has hung up.

#pragma once

#include <chrono>
#include <cstdint>

namespace quorate::prober {

class Deadline {
 public:
  // `node` is the connection that the probe came on, and outlives this.
  Deadline(int node, std::uint32_t timeout_ms);

  // The same, if that is no more than `timeout_ms` from now.
  Deadline within(std::uint32_t timeout_ms) const;
  bool is_over() const;
  // 0 once the time has passed.
  std::uint32_t left_ms() const;
  // Waits for poll()'s `events` or an error on the socket. False if the deadline comes first.
  [[nodiscard]] bool wait(int socket, short events) const;

 private:
  int node_;
  std::chrono::steady_clock::time_point end_;
};

}  // namespace quorate::prober
