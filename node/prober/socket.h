// What the prober has to do with systemd: it gets its socket, and says when it is ready.

#pragma once

#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::prober {

// The socket that systemd handed over (sd_listen_fds(3)). `configuration` if there is none, or it is no
// listening Unix socket: whoever can connect can make the prober connect anywhere.
[[nodiscard]] Result<OpenFile> inherited_socket();

}  // namespace quorate::prober
