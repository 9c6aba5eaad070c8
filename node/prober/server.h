// Takes probes from a listening socket, and answers them.

#pragma once

#include "crypto/base/result.h"

namespace quorate::prober {

// Prepares the libraries, and starts threads that serve until the process ends: one for each probe
// under way, and 256 at most. Further connections wait in the socket's queue. Call it once, while
// the process has one thread. The socket stays open from then on. Fails with `io`.
[[nodiscard]] Status serve(int listening);

}  // namespace quorate::prober
