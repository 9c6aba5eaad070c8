// The three kinds of probe. Each blocks its thread until it has the answer or the deadline is over,
// and any number may run at once. An Error is the prober's own fault; what a stranger did wrong is
// an Answer.

#pragma once

#include <chrono>
#include <cstdint>

#include "crypto/base/result.h"
#include "platform/os/open_file.h"
#include "proto/acme/probe.h"

namespace quorate::prober {

// The prober's sockets: the one on which it listens, and those that it connects.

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

// The socket that systemd handed over (sd_listen_fds(3)). `configuration` if there is none, or it
// is no listening Unix socket: whoever can connect can make the prober connect anywhere.
Result<OpenFile> inherited_socket();

// The socket does not block, and is of the address's family.
[[nodiscard]] bool connect_in_time(int socket, const prober::Endpoint& to,
                                   const Deadline& deadline);

// By query_plainly(), or else with a new context of libunbound, so without a cache. It never asks
// the system's resolvers or the root servers.
Result<prober::Answer> perform(const prober::Query& query, const Deadline& deadline);
// Without a proxy, and without looking any name up.
Result<prober::Answer> perform(const Get& get, const Deadline& deadline);
Result<prober::Answer> perform(const Handshake& handshake, const Deadline& deadline);

}  // namespace quorate::prober
