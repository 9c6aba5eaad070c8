// The prober's sockets: the one on which it listens, and those that it connects.

#pragma once

#include <chrono>
#include <cstdint>

#include "crypto/base/result.h"
#include "platform/os/open_file.h"
#include "proto/acme/probe.h"

namespace quorate::prober {

// How long a probe may go on: until its time is over, or the node has hung up.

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

// The socket that systemd handed over (sd_listen_fds(3)). `configuration` if there is none, or it is no
// listening Unix socket: whoever can connect can make the prober connect anywhere.
Result<OpenFile> inherited_socket();

// The socket does not block, and is of the address's family.
[[nodiscard]] bool connect_in_time(int socket, const probe::Endpoint& to, const Deadline& deadline);

}  // namespace quorate::prober
