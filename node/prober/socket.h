// The socket that the prober listens on, and what it has to do with systemd.

#pragma once

#include <string>

#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::prober {

// A new Unix socket with this mode. `configuration`, `io`: as listener::listen().
[[nodiscard]] Result<OpenFile> listen_at(const std::string& path, unsigned mode);

// The one that systemd handed over (sd_listen_fds(3)). `configuration` if there is none, or it is no
// listening Unix socket: whoever can connect can make the prober connect anywhere.
[[nodiscard]] Result<OpenFile> inherited_socket();

// Tells systemd, if that waits for it (sd_notify(3)).
void notify_ready();

}  // namespace quorate::prober
