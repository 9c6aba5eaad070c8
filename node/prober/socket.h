// The prober's sockets: the one on which it listens, and those that it connects.

#pragma once

#include "crypto/base/result.h"
#include "node/prober/deadline.h"
#include "platform/os/open_file.h"
#include "proto/acme/probe.h"

namespace quorate::prober {

// The socket that systemd handed over (sd_listen_fds(3)). `configuration` if there is none, or it is no
// listening Unix socket: whoever can connect can make the prober connect anywhere.
[[nodiscard]] Result<OpenFile> inherited_socket();

// The socket does not block, and is of the address's family.
[[nodiscard]] bool connect_in_time(int socket, const probe::Endpoint& to, const Deadline& deadline);

}  // namespace quorate::prober
